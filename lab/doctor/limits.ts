/** The doctor's limits. Every wait has one, so that no node can hang it. */
export interface DoctorLimits {
  /** For one answer. The lab's clients wait 2 s; here a slow machine must not look like a wrong node. */
  readonly callMs: number;
  /** For a leader to emerge, after the start and whenever one is needed; a tenth of it once none emerged. */
  readonly leaderMs: number;
  /** For work that a node does after its answer, as compacting after `POST /snapshot`. */
  readonly effectMs: number;
  /** For one check as a whole. Every step has a limit of its own, so beyond this one the lab is to blame. */
  readonly checkMs: number;
}

export const defaultLimits: DoctorLimits = {
  callMs: 5_000,
  leaderMs: 15_000,
  effectMs: 10_000,
  checkMs: 180_000,
};
