/** The doctor's timeouts. Every wait has one, so that a faulty node cannot hang the doctor. */
export const defaultLimits = {
  /**
   * Timeout for one request. It is longer than the 2 s of a run's clients, so that a slow machine does not
   * fail a correct node.
   */
  callMs: 5_000,
  /** Timeout for electing a leader. It is cut to a tenth if the first election fails. */
  leaderMs: 15_000,
  /**
   * Timeout for work that a node does after responding, such as compacting its log after `POST /snapshot`.
   */
  effectMs: 10_000,
  /**
   * Timeout for a whole check. Each step has its own timeout, so exceeding this one is an error in the lab.
   */
  checkMs: 180_000,
};
export type DoctorLimits = Readonly<typeof defaultLimits>;
