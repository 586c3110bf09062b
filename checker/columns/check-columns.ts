/** Checks a register history in columnar form, by converting it to operations. */
import type { RegisterValue } from '../blocks/register-view.ts';
import { checkOperations, type CheckOptions } from '../check.ts';
import { casRegister, type CasRegisterInput, type RegisterOutput } from '../models/register.ts';
import { HistoryError, type Operation } from '../operation.ts';
import type { CheckResult } from '../result.ts';
import { actions, outcomes, type RegisterColumns } from './register-columns.ts';

export type ColumnsOptions = CheckOptions;

type RegisterOperation = Operation<CasRegisterInput<RegisterValue>, RegisterOutput<RegisterValue>>;

/**
 * Like `checkOperations` with the `casRegister` model.
 * @throws HistoryError if the columns are not a valid history.
 */
export function checkColumns(columns: RegisterColumns, options: ColumnsOptions = {}): CheckResult {
  const { keys: _keys, values, ...numbers } = columns;
  const rows = columns.id.length;
  for (const { length } of Object.values(numbers)) {
    if (length !== rows)
      throw new HistoryError(
        'bad-format',
        `The columns have ${rows} and ${length} rows: all must have the same length.`,
      );
  }
  const model = casRegister<RegisterValue>({ initial: values[0] ?? null });
  const operations = Array.from({ length: rows }, (_, row) => operationAt(columns, row));
  return checkOperations(model, operations, options);
}

function operationAt(columns: RegisterColumns, row: number): RegisterOperation {
  const { id, process, call, return: end } = columns;
  const outcome = entry(outcomes, columns.outcome[row], `Row ${row} has an outcome`);
  const { input, output } = callAt(columns, row);
  return {
    id: id[row] ?? NaN,
    process: process[row] ?? NaN,
    input,
    output: outcome === 'ok' ? output : undefined,
    call: call[row] ?? NaN,
    return: outcome === 'ok' ? (end[row] ?? NaN) : Infinity,
    outcome,
  };
}

function callAt(columns: RegisterColumns, row: number): Pick<RegisterOperation, 'input' | 'output'> {
  const { values } = columns;
  const key = entry(columns.keys, columns.key[row], `Row ${row} has a key`);
  const value = entry(values, columns.value[row], `Row ${row} has a value`);
  const to = entry(values, columns.swappedTo[row], `Row ${row} has a swapped value`);
  switch (entry(actions, columns.action[row], `Row ${row} has an action`)) {
    case 'nothing':
      return { input: { f: 'read', key }, output: undefined };
    case 'read':
      return { input: { f: 'read', key }, output: { value } };
    case 'write':
      return { input: { f: 'write', key, value }, output: {} };
    case 'swap':
      return { input: { f: 'cas', key, from: value, to }, output: { swapped: true } };
    case 'mismatch': {
      const valueNumber = columns.seen?.[row] ?? 0;
      const valueField = valueNumber > 0 && {
        value: entry(values, valueNumber - 1, `Row ${row} has a seen value`),
      };
      return { input: { f: 'cas', key, from: value, to }, output: { swapped: false, ...valueField } };
    }
    case 'contradict':
      return { input: { f: 'cas', key, from: value, to }, output: { swapped: false, value } };
  }
}

function entry<Item>(table: readonly Item[], index: number | undefined, what: string): Item {
  const found = table[index ?? -1];
  if (found !== undefined) return found;
  throw new HistoryError('bad-format', `${what} that is not in its table: ${index} of ${table.length}.`);
}
