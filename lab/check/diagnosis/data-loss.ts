/** Counts the acknowledged writes that nodes have lost. */
import { lostWrites, toOperations } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Facts } from '../facts/facts.ts';
import { listed } from '../format.ts';
import { settledReads } from '../harms/read-bounds.ts';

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

/** Only a settled read can show a loss. Any other miss may be a stale read. */
function findDataLoss(facts: Facts): DataLoss | undefined {
  const { history } = facts;
  const settled = settledReads(facts);
  if (settled.size === 0) return undefined;
  const events = history.filter(isClientEvent);
  const { acknowledged, lost } = lostWrites(toOperations(events));
  const nodeOf = new Map(events.map(({ index, node }) => [index, node]));
  const losses = lost.flatMap(({ write, misses }) =>
    misses
      .filter(({ id }) => settled.has(id))
      .map(({ id, output }) => ({
        node: nodeOf.get(id) ?? '',
        key: write.input.key,
        isCorrupt: output?.value !== null,
      })),
  );
  const isComplete = history.some(
    (event) =>
      event.f === 'read-back' && event.value.unread === 0 && losses.some(({ node }) => node === event.node),
  );
  return losses.length === 0 ? undefined : { acknowledged, losses, isComplete };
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
