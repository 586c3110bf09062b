/** Remarks on a history that would have another verdict if it was read in another way. */
import { withInitial } from '../formats/catalogue.ts';
import type { Operation } from '../operation.ts';
import type { CheckResult } from '../result.ts';
import type { Arguments } from './arguments.ts';
import type { ReadHistory } from './read-history.ts';

/** Stores of texts differ in their answer for an absent key: the model that has the other answer. */
const otherStore = new Map([
  ['kv', { absent: '', model: 'kv-empty' }],
  ['kv-empty', { absent: null, model: 'kv' }],
]);

/** @param check of the same history in another order. */
export function hintsOn(
  { partitions }: CheckResult,
  { model, initial }: Pick<Arguments, 'model' | 'initial'>,
  { history, inOtherOrder }: ReadHistory,
  check: (history: readonly Operation[]) => CheckResult,
): string[] {
  const violations = partitions.flatMap(({ violation }) => violation ?? []);
  if (violations.length === 0) return [];
  const hints: string[] = [];
  const core = new Set(violations.flatMap((each) => each.core));
  const wrong = history.filter(({ id }) => core.has(id));
  const isPhantom = violations.some(({ anomaly }) => anomaly === 'phantom');
  if (withInitial.includes(model) && initial === undefined) {
    if (isPhantom || wrong.some((operation) => sawUnwritten(operation, history))) {
      hints.push('If registers held a value before the first operation, say so with --initial.');
    }
  }
  const other = otherStore.get(model);
  if (other !== undefined && wrong.some(({ output }) => fieldOf(output, 'value') === other.absent)) {
    hints.push(
      `If ${JSON.stringify(other.absent)} is the answer for an absent key, take --model ${other.model}.`,
    );
  }
  const reordered = inOtherOrder?.();
  if (reordered !== undefined && check(reordered).verdict === 'linearizable') {
    hints.push(
      'This rests on the order of lines with the same time: in another order of them the history is linearizable. If the lines were sorted, record finer times.',
    );
  }
  return hints;
}

/** @param check of the same history in another order. */
export function timeOrderHint(
  { verdict }: CheckResult,
  { inTimeOrder }: ReadHistory,
  check: (history: readonly Operation[]) => CheckResult,
): string | undefined {
  const inTime = verdict === 'undecided' ? undefined : inTimeOrder?.();
  const other = inTime === undefined ? verdict : check(inTime).verdict;
  if (other === verdict) return undefined;
  return `This rests on the order of the lines, which their times contradict: by their times the history is ${other}. If the times are right, sort the lines by them.`;
}

/** Whether an answer has a value that nobody had begun to write by then. */
function sawUnwritten({ input, output, return: end }: Operation, history: readonly Operation[]): boolean {
  const key = fieldOf(input, 'key');
  return partsOf(fieldOf(output, 'value')).some(
    (part) =>
      part !== null &&
      !history.some(
        (other) =>
          other.call < end && fieldOf(other.input, 'key') === key && partsOf(other.input).includes(part),
      ),
  );
}

function fieldOf(data: unknown, name: string): unknown {
  return (data as Readonly<Record<string, unknown>> | undefined)?.[name];
}

/** The values in plain data, however deep. */
function partsOf(data: unknown): readonly unknown[] {
  if (data === undefined) return [];
  return typeof data === 'object' && data !== null ? Object.values(data).flatMap(partsOf) : [data];
}
