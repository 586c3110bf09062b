/** The one node of a scene that runs. The lab plays all others. */
export const realNode = 'n1';
/** The first ones are voters. */
export const harnessNodes = [realNode, 'n2', 'n3', 'n4', 'n5', 'n6'];

/** Between two heartbeats of a leader, whether it is the node or played. */
export const heartbeatMs = 50;

/** The settings of the cluster as the node knows them. */
export interface HarnessSettings {
  /** The number of voters, n1 included. */
  readonly voters: number;
  /** With a wide range, a node may be wrong for long before it calls an election. */
  readonly electionMs: readonly [min: number, max: number];
  readonly snapshotEntries: number;
  /** Whether the question needs a disk that can stall and lose unflushed data. Some machines have none. */
  readonly powerCuts: boolean;
}

export const usualSettings: HarnessSettings = {
  voters: 5,
  electionMs: [300, 600],
  snapshotEntries: 100,
  powerCuts: false,
};
