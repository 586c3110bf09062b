/**
 * Encodes the model states along a linearization as text differences. That keeps the page small, since a step
 * changes only one element of a queue that may hold thousands.
 */
import { sharedLength } from '../explain/excerpt.ts';
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';

/** The lengths of the unchanged prefix and suffix, and the new text between them. */
export type TextChange = readonly [start: number, end: number, between: string];

export interface StateTexts {
  readonly initial: string;
  /**
   * One entry per linearized operation, or 0 for an operation that changed nothing. If the states are large,
   * the list ends early.
   */
  readonly changes: readonly (TextChange | 0)[];
}

/**
 * The maximum total length of all state descriptions. States beyond this limit are omitted. The limit is
 * roughly enough for a list that grows to 3,000 elements.
 */
const charactersMax = 20_000_000;

/**
 * Runs the model along a linearization, and describes each state as a change to the previous description.
 * @param order the operations in linearization order. An operation without an output matches any response.
 */
export function stateTexts(
  { init, step, describeState = formatValue }: Model,
  order: readonly Operation[],
): StateTexts {
  let state = init();
  let text = describeState(state);
  const initial = text;
  const changes: (TextChange | 0)[] = [];
  let characters = text.length;
  for (const { input, output } of order) {
    const next = step(state, input, output);
    if (next === undefined || characters > charactersMax) break;
    const before = text;
    if (next !== state) {
      text = describeState(next);
      characters += text.length;
    }
    state = next;
    changes.push(text === before ? 0 : changeBetween(before, text));
  }
  return { initial, changes };
}

function changeBetween(before: string, after: string): TextChange {
  const most = Math.min(before.length, after.length);
  const start = sharedLength(before, after);
  let end = 0;
  while (
    end < most - start &&
    before.charCodeAt(before.length - 1 - end) === after.charCodeAt(after.length - 1 - end)
  )
    end++;
  return [start, end, after.slice(start, after.length - end)];
}
