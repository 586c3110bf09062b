/**
 * The timeouts of the stage `api`. Every wait has one, so that a faulty node cannot make the command hang.
 */
export const defaultLimits = {
  /**
   * Timeout for one request. It is longer than the 2 s that clients wait in `raft-lab test`, so that a
   * correct node does not fail on a slow machine.
   */
  callMs: 5_000,
  /**
   * Timeout for electing a leader. If the nodes fail to elect their first leader, later checks wait only a
   * tenth as long.
   */
  leaderMs: 15_000,
  /**
   * Timeout for work that a node does after responding, such as compacting its log after `POST /snapshot`.
   */
  effectMs: 10_000,
  /**
   * Timeout for a whole check. Every wait within a check has its own timeout, so even a faulty node cannot
   * make a check take this long. Reaching this limit is therefore reported as an error in the lab.
   */
  checkMs: 180_000,
};

/** A store may take a minute for each election. After this time, no further check of a store begins. */
export const storeChecksMs = 300_000;

/** A student's unfinished node should fail soon if it elects no leader. The rubrics' plans have the same limit. */
export const courseworkLeaderMs = 5_000;

export type ApiLimits = Readonly<typeof defaultLimits>;
