/** Compares all checking algorithms on one history, for the property tests and the fuzzer. */
import { bruteForce } from '../brute-force.ts';
import { verifyOrder } from '../certificate.ts';
import { checkOperations } from '../check.ts';
import type { Model, ModelState } from '../model.ts';
import { watchHistory } from '../monitor/watch-history.ts';
import type { Operation } from '../operation.ts';
import type { PartitionResult, Violation } from '../result.ts';

/** Anomalies that do not depend on the operations' call and return times. */
const timeless: readonly string[] = [
  'phantom',
  'aborted read',
  'two swaps from one value',
  'circular swaps',
  'contradicting answer',
];

/**
 * Compares every checking algorithm with brute force on a small single-key history. Returns a description of
 * the first disagreement, or `undefined` if there is none.
 */
export function disagreement<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): string | undefined {
  const expected = bruteForce(model, operations) ? 'linearizable' : 'illegal';
  const { register, ...plain } = model;
  const engines = [
    { name: 'best', checked: model, engine: 'best' },
    { name: 'search', checked: model, engine: 'search' },
    // Also run the search without the model's `register` field. The search must then use the model's own
    // `step`.
    ...(register === undefined
      ? []
      : [{ name: 'search of any model', checked: plain, engine: 'search' } as const]),
  ] as const;
  for (const { name: requested, checked, engine } of engines) {
    const [result] = checkOperations(checked, operations, { engine }).partitions;
    if (result === undefined) continue;
    const name = `${result.engine} (${requested})`;
    if (result.verdict !== expected) return `${name}: ${result.verdict}, brute force: ${expected}`;
    const wrong = wrongEvidence(model, operations, result);
    if (wrong !== undefined) return `${name}: ${wrong}`;
  }
  const monitorVerdict = register && [...watchHistory(model, operations)].at(-1)?.verdict;
  return monitorVerdict === undefined || monitorVerdict === 'undecided' || monitorVerdict === expected
    ? undefined
    : `monitor: ${monitorVerdict}, brute force: ${expected}`;
}

function wrongEvidence<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  result: PartitionResult,
): string | undefined {
  if (result.verdict === 'linearizable') return verifyOrder(model, operations, result.order ?? []);
  if (result.violation === undefined) return 'a violation without an explanation';
  if (result.violation.explain() === '') return 'an empty explanation';
  return result.engine === 'blocks' ? wrongCore(model, operations, result.violation) : undefined;
}

/**
 * Checks that a violation names the right operations, and describes the first problem. The operations in
 * `core` and `support` together must not be linearizable. They must become linearizable if the call and
 * return times of any one operation in `bounding` are ignored.
 */
function wrongCore<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  { anomaly, core, support, bounding }: Violation,
): string | undefined {
  const legalWith = (timed: (id: number) => boolean) =>
    bruteForce(
      model,
      operations
        .filter(({ id }) => core.includes(id) || support.includes(id))
        .map((operation) =>
          timed(operation.id) ? operation : { ...operation, call: -Number.MAX_VALUE, return: Infinity },
        ),
    );
  if (bounding.length > 4) return `too many bounding operations: ${bounding.length}`;
  if (legalWith((id) => core.includes(id))) return 'the core is legal';
  if (legalWith((id) => bounding.includes(id) || timeless.includes(anomaly))) {
    return 'the bounding operations alone are legal';
  }
  if (timeless.includes(anomaly)) return bounding.length === 0 ? undefined : 'a timeless anomaly has bounds';
  if (bounding.length === 0) return 'there are no bounding operations';
  const idle = bounding.find((bound) => !legalWith((id) => id !== bound && core.includes(id)));
  return idle === undefined ? undefined : `widening operation ${idle} changes nothing`;
}
