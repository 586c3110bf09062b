/** Hints for a history whose verdict would differ if the file were interpreted differently. */
import { withInitial } from '../formats/catalogue.ts';
import type { Operation } from '../operation.ts';
import type { CheckResult } from '../result.ts';
import type { Arguments } from './arguments.ts';
import type { ReadHistory } from './read-history.ts';

/**
 * The two key-value models return different values for an absent key. For each model, this map gives the
 * other model's name and the value that the other model returns.
 */
const otherStore = new Map([
  ['kv', { absent: '', model: 'kv-empty' }],
  ['kv-empty', { absent: null, model: 'kv' }],
]);

/**
 * Returns hints for an illegal history that may merely have been misinterpreted. A hint suggests another
 * `--initial`, another `--model`, or another order of the lines that have equal timestamps.
 * @param check checks a reordered version of the history.
 */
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
      hints.push('If registers held a value before the first operation, pass it with --initial.');
    }
  }
  const other = otherStore.get(model);
  if (other !== undefined && wrong.some(({ output }) => fieldOf(output, 'value') === other.absent)) {
    hints.push(
      `If ${JSON.stringify(other.absent)} is the response for an absent key, use --model ${other.model}.`,
    );
  }
  const reordered = inOtherOrder?.();
  if (reordered !== undefined && check(reordered).verdict === 'linearizable') {
    hints.push(
      'The verdict depends on the order of lines with the same timestamp: in another order the history is linearizable. If the lines were sorted by time, record more precise timestamps.',
    );
  }
  return hints;
}

/**
 * Returns a warning if sorting the lines by their timestamps would change the verdict.
 * @param check checks a reordered version of the history.
 */
export function timeOrderHint(
  { verdict }: CheckResult,
  { inTimeOrder }: ReadHistory,
  check: (history: readonly Operation[]) => CheckResult,
): string | undefined {
  const inTime = verdict === 'undecided' ? undefined : inTimeOrder?.();
  const other = inTime === undefined ? verdict : check(inTime).verdict;
  if (other === verdict) return undefined;
  return `The verdict depends on the order of the lines, which contradicts their timestamps: in timestamp order the history is ${other}. If the timestamps are correct, sort the lines by them.`;
}

/** Whether the operation returned a value before any write of that value had been invoked. */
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

/** Returns all primitive values in plain data, at any depth. */
function partsOf(data: unknown): readonly unknown[] {
  if (data === undefined) return [];
  return typeof data === 'object' && data !== null ? Object.values(data).flatMap(partsOf) : [data];
}
