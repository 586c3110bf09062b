import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';

/** Three nodes are enough to check the whole contract, including elections and forwarding. */
const nodeCount = 3;
const { nodes, voters, heartbeatMs, electionMs, snapshotEntries } = generatePlan({
  seed: 0,
  nodes: nodeCount,
  durationMs: 1_000,
  kinds: [],
  rate: 1,
});
/** The cluster options that are the same for every implementation. */
export const examinedCluster = { nodes, voters, heartbeatMs, electionMs, snapshotEntries };
