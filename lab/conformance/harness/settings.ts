/** The node under test. All other nodes are fake peers. */
export const realNode = 'n1';
/** The first `HarnessSettings.voters` nodes are the initial voters. */
export const harnessNodes = [realNode, 'n2', 'n3', 'n4', 'n5', 'n6'];

/** The heartbeat interval of the node and of fake leaders. It is that of a default run. */
export const heartbeatMs = 50;

/** The cluster settings with which the node is started. */
export interface HarnessSettings {
  /** The number of voters, n1 included. */
  readonly voters: number;
  /**
   * The range of the election timeout. A long timeout gives a test case more time before the node starts an
   * election.
   */
  readonly electionMs: readonly [min: number, max: number];
  readonly snapshotEntries: number;
  /**
   * Whether the test case needs a disk that can stall and lose unflushed data. Not every machine can provide
   * one.
   */
  readonly powerCuts: boolean;
}

export const defaultHarnessSettings: HarnessSettings = {
  voters: 5,
  electionMs: [300, 600],
  snapshotEntries: 100,
  powerCuts: false,
};
