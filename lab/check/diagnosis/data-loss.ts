/** Counts the acknowledged writes that nodes have lost. */
import { lostWrites, toOperations, type LostWrite, type RegisterOperation } from '@raft-lab/workloads';
import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Facts } from '../facts/facts.ts';
import { listed } from '../format.ts';

/** A write that one node has lost. */
interface Loss {
  readonly node: NodeId;
  readonly key: string;
  readonly isCorrupt: boolean;
}

export interface DataLoss {
  /** The number of keys whose only write was acknowledged. */
  readonly acknowledged: number;
  readonly losses: readonly Loss[];
  /** Whether some node served all keys. Otherwise, more writes may be lost. */
  readonly isComplete: boolean;
}

const lossByRun = new WeakMap<Facts, DataLoss | undefined>();

export function dataLossIn(facts: Facts): DataLoss | undefined {
  if (!lossByRun.has(facts)) lossByRun.set(facts, findDataLoss(facts));
  return lossByRun.get(facts);
}

/** Only a node that had caught up can show a loss. Any other miss may be a stale read. */
function findDataLoss({ history }: Facts): DataLoss | undefined {
  const readBacks = history.filter((event) => event.f === 'read-back');
  if (readBacks.length === 0) return undefined;
  const sinceNs = Math.min(...readBacks.map(({ value }) => value.since));
  const events = history.filter(isClientEvent);
  const { acknowledged, lost } = lostWrites(toOperations(events));
  if (lost.length === 0) return undefined;
  const byIndex = new Map(events.map((event) => [event.index, event]));
  const behind = readBacks.filter(({ value }) => value.isBehind === true).map(({ node }) => node);
  const losses = lost
    .flatMap((write) => lossesOf(write, byIndex, sinceNs))
    .filter(({ node }) => !behind.includes(node));
  const isComplete = readBacks.some(
    ({ node, value }) => value.unread === 0 && losses.some((loss) => loss.node === node),
  );
  return losses.length === 0 ? undefined : { acknowledged, losses, isComplete };
}

function lossesOf(
  { write, misses }: LostWrite,
  events: ReadonlyMap<number, ClientEvent>,
  sinceNs: number,
): Loss[] {
  const nodeOf = ({ call }: RegisterOperation): NodeId => events.get(call)?.node ?? '';
  const timeOf = (index: number): number => events.get(index)?.time ?? 0;
  return [...Map.groupBy(misses, nodeOf)].flatMap(([node, reads]) => {
    const last = reads.at(-1);
    if (last === undefined || timeOf(last.call) < sinceNs) return [];
    return { node, key: write.input.key, isCorrupt: last.output?.value !== null };
  });
}

/** Returns a sentence on how much was lost and where. */
export function describeDataLoss(facts: Facts): readonly string[] {
  const found = dataLossIn(facts);
  if (found === undefined) return [];
  const { acknowledged, losses, isComplete } = found;
  const keysOf = (some: readonly Loss[]): number => new Set(some.map(({ key }) => key)).size;
  const corrupt = keysOf(losses.filter(({ isCorrupt }) => isCorrupt));
  const nodes = [...Map.groupBy(losses, ({ node }) => node)].toSorted(([a], [b]) => a.localeCompare(b));
  const count = keysOf(losses);
  const extent =
    `${isComplete ? '' : 'At least '}${count} of ${acknowledged} acknowledged writes to write-once keys ${count === 1 ? 'is' : 'are'} lost` +
    `${corrupt === 0 ? '' : ` (${corrupt} with a wrong value)`}, in reads through ${listed(nodes.map(([node, { length }]) => `${node} (${length})`))}.`;
  return [extent];
}
