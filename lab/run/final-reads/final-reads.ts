import { needsDamaged, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { largestMinority } from '../../scenario/node-ids.ts';
import type { Clients } from '../clients.ts';
import type { Operator } from '../operator.ts';
import type { RunContext } from '../run-context.ts';
import { readWithout } from './isolated-reads.ts';
import { LeaderRotation } from './leader-rotation.ts';
import { outwaitCaches } from './outwait-caches.ts';
import { ReadBack, writeFinalMarker } from './read-back.ts';

/**
 * The maximum number of nodes that get an extra round of reads because they installed a snapshot. The number
 * is limited because every round needs an election.
 */
const installersMax = 3;

/**
 * Reads the data at the end of a run. First the keys that the workload names are read through every voter. Then
 * the contended keys are read with each voter isolated in turn, so that every node's data is needed. With one or
 * two voters no node can be isolated, and those keys are read only once.
 *
 * If the workload names no keys, extra rounds check the nodes that installed a snapshot. Each such node is made
 * leader while the largest possible minority is isolated, so that clients read the data from the snapshot.
 */
export async function finalReads(context: RunContext, operator: Operator, clients: Clients): Promise<void> {
  const { controller, observer, configurations, signal } = context;
  const voters = possibleVoters(configurations.possible).filter((node) => controller.isThere(node));
  const keys = clients.workload.finalReads();
  const rotation = new LeaderRotation(context, operator, clients, voters);
  if (context.guarantees.localReads !== 'none') await readLocally(context, clients, voters);
  else if (keys.length > 0 && !(await rotation.readThroughEach(keys))) return;
  if (voters.length <= 2) {
    await readWithout([], voters, context, clients);
    return;
  }
  for (const voter of voters.filter((node) => !rotation.isolated.has(node))) {
    if (needsDamaged(configurations.possible, controller.damaged, [voter])) continue;
    const others = voters.filter((node) => node !== voter);
    const isRead = await readWithout([voter], others, context, clients);
    // With a store's long limit, further rounds would take minutes to show the same failure.
    if (!isRead && !context.guarantees.keepsTimeLimits) return;
  }
  if (keys.length > 0 || context.guarantees.localReads !== 'none') return;
  const cutSize = largestMinority(voters.length);
  const installers = observer.installers.filter((node) => voters.includes(node)).slice(0, installersMax);
  for (const needed of installers) {
    if (signal.aborted) return;
    if (observer.status(needed)?.features.includes('transfer') === true)
      await operator.transferLeadership('final-reads', needed);
    // If another node is still the leader, isolate it first, so that it cannot serve the reads from its own
    // state.
    const others = voters
      .filter((node) => node !== needed)
      .toSorted((a, b) => Number(b === observer.leader) - Number(a === observer.leader));
    await readWithout(others.slice(0, cutSize), [needed, ...others.slice(cutSize)], context, clients);
  }
}

/** Reads every key at every voter. With local reads, each serves its own state without leading. */
async function readLocally(context: RunContext, clients: Clients, voters: readonly NodeId[]): Promise<void> {
  const { signal } = context;
  const marker = await writeFinalMarker(context, clients);
  const readBacks = voters.map((node) => new ReadBack(context, clients, node, clients.allKeys));
  if (marker !== undefined)
    await Promise.all(readBacks.map((reads) => reads.read(marker, () => !signal.aborted)));
  await outwaitCaches(context, readBacks, signal);
  for (const reads of readBacks) reads.record(false);
}
