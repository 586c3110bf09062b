/**
 * Builds the data that the HTML visualization shows for one key. Operations are identified by their index.
 */
import { outcomeNumbers } from '../blocks/actions.ts';
import { describeWithModel } from '../explain/wording.ts';
import type { Model } from '../model.ts';
import { deadline, withoutEnd } from '../operation.ts';
import type { Partition } from '../partitions.ts';
import type { VerbosePartition, Wording } from '../result.ts';
import { stateTexts } from './states.ts';

export type KeyData = ReturnType<typeof keyData>;

/** JSON has no `Infinity`. */
export const finiteOrNull = (time: number): number | null => (Number.isFinite(time) ? time : null);

/**
 * Builds the visualization's data for one key. An operation that never returned ends at null.
 * @param time converts a call or return time to a coordinate on the time axis
 */
export function keyData(
  model: Model,
  [key, operations]: Partition,
  { verdict, reason, violation, order, prefix }: VerbosePartition,
  time: (position: number) => number,
  wording?: Wording,
) {
  const indices = new Map(operations.map(({ id }, index) => [id, index]));
  const indicesOf = (ids: readonly number[] = []) => ids.flatMap((id) => indices.get(id) ?? []);
  const found = prefix?.order ?? order;
  const until = prefix?.until ?? Infinity;
  const inOrder = indicesOf(found);
  // Treat operations that return after the linearizable prefix as unfinished. The order found for the prefix
  // does not have to explain their responses.
  const completed = operations.map((each) => (deadline(each) < until ? each : withoutEnd(each)));
  return {
    key,
    verdict,
    reason,
    anomaly: violation?.anomaly,
    sentence: violation?.explain(wording),
    core: indicesOf(violation?.core),
    bounding: indicesOf(violation?.bounding),
    support: indicesOf(violation?.support),
    // Arrays instead of objects keep the page small.
    operations: operations.map(
      (operation) =>
        [
          operation.id,
          operation.process,
          time(operation.call),
          finiteOrNull(time(operation.outcome === 'info' ? Infinity : operation.return)),
          outcomeNumbers[operation.outcome],
          describeWithModel(model, operation),
        ] as const,
    ),
    order: inOrder,
    until: finiteOrNull(time(until)),
    breaking: prefix?.completing === undefined ? undefined : indices.get(prefix.completing),
    states:
      found &&
      stateTexts(
        model,
        inOrder.flatMap((index) => completed[index] ?? []),
      ),
  };
}
