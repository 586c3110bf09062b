/** The doctor's limits. Every wait has one, so that no node can hang it. */
export const defaultLimits = {
  /** For one answer. The lab's clients wait 2 s; here a slow machine must not look like a wrong node. */
  callMs: 5_000,
  /** For a leader to emerge, after the start and whenever one is needed; a tenth of it once none emerged. */
  leaderMs: 15_000,
  /** For work that a node does after its answer, as compacting after `POST /snapshot`. */
  effectMs: 10_000,
  /** For one check as a whole. Every step has a limit of its own, so beyond this one the lab is to blame. */
  checkMs: 180_000,
};
export type DoctorLimits = Readonly<typeof defaultLimits>;
