/** The data of one key for the page. Operations are named by their indices. */
import { outcomeNumbers } from '../blocks/actions.ts';
import { inModelWords } from '../explain/wording.ts';
import type { Model } from '../model.ts';
import { deadline, withoutEnd } from '../operation.ts';
import type { Partition } from '../partitions.ts';
import type { VerbosePartition, Wording } from '../result.ts';
import { stateTexts } from './states.ts';

/** @param time the place of a position on the axis. `Infinity`, an end that never came, is null in JSON. */
export function keyData(
  model: Model,
  [key, operations]: Partition,
  { verdict, reason, violation, order, prefix }: VerbosePartition,
  time: (position: number) => number,
  wording?: Wording,
) {
  const places = new Map(operations.map(({ id }, place) => [id, place]));
  const placesOf = (ids: readonly number[] = []) => ids.flatMap((id) => places.get(id) ?? []);
  const found = prefix?.order ?? order;
  const until = prefix?.until ?? Infinity;
  const inOrder = placesOf(found);
  // An order says nothing of answers that came after it.
  const answered = operations.map((each) => (deadline(each) < until ? each : withoutEnd(each)));
  return {
    key,
    verdict,
    reason,
    anomaly: violation?.anomaly,
    sentence: violation?.explain(wording),
    core: placesOf(violation?.core),
    bounding: placesOf(violation?.bounding),
    support: placesOf(violation?.support),
    // Rows of equal columns keep the page small.
    operations: operations.map((operation) => [
      operation.id,
      operation.process,
      time(operation.call),
      time(operation.outcome === 'info' ? Infinity : operation.return),
      outcomeNumbers[operation.outcome],
      inModelWords(model, operation),
    ]),
    order: inOrder,
    until: time(until),
    breaking: prefix?.completing === undefined ? undefined : places.get(prefix.completing),
    states:
      found &&
      stateTexts(
        model,
        inOrder.flatMap((place) => answered[place] ?? []),
      ),
  };
}
