/** Reads all keys after a violation, so that the history shows whether writes are lost or were only late. */
import { checkKeys, toKeyOperations } from '@raft-lab/workloads';
import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { outwaitCaches } from './outwait-caches.ts';
import { ReadBack, writeMarker } from './read-back.ts';

/** The cluster gets this long to accept a write, or the time of a few elections. */
const writeLimit = { ms: 1_500, elections: 4 };
const readsMs = 4_500;

export async function lookForLosses(
  context: RunContext,
  clients: Clients,
  interrupt: AbortSignal,
): Promise<void> {
  const { clock, controller, configurations, plan } = context;
  const voters = possibleVoters(configurations.possible).filter((node) => controller.running.includes(node));
  if (!isQuorum(configurations.possible, (node) => voters.includes(node))) return;
  const beganNs = clock.nowNs();
  const within = (ms: number) => (): boolean => clock.nowNs() - beganNs < ms * 1e6 && !interrupt.aborted;
  const writeMs = Math.max(writeLimit.ms, writeLimit.elections * plan.electionMs[1]);
  const marker = await writeMarker(context, clients, within(writeMs));
  if (marker === undefined) return;
  const readBacks = voters.map((node) => new ReadBack(context, clients, node, clients.allKeys));
  await Promise.all(readBacks.map((reads) => reads.read(marker, within(writeMs + readsMs))));
  await outwaitCaches(context, readBacks, interrupt);
  for (const reads of readBacks) reads.record(false);
}

/** Whether a run that was not stopped may have a violation. With local reads, its final reads have looked already. */
export function hasViolation({ recorder, guarantees, signal }: RunContext): boolean {
  if (signal.aborted || guarantees.localReads !== 'none') return false;
  if (!recorder.hasAll) return true;
  const operations = toKeyOperations(recorder.events.filter(isClientEvent));
  return checkKeys(operations).some(({ verdict }) => verdict === 'illegal');
}
