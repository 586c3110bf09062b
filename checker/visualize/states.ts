/**
 * The states along an order as text, each by how it differs from the one before: a queue of a thousand elements
 * changes by one.
 */
import { sharedLength } from '../explain/excerpt.ts';
import { inWords } from '../in-words.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';

/** The characters kept at the start of the text before, those kept at its end, and the new ones between them. */
export type TextChange = readonly [start: number, end: number, between: string];

export interface StateTexts {
  readonly initial: string;
  /**
   * One for each operation of the order, 0 if it changed nothing. If the texts are long, the last ones are
   * missing.
   */
  readonly changes: readonly (TextChange | 0)[];
}

/** Later states are left out. A list that grows to three thousand elements takes about this many. */
const charactersMax = 20_000_000;

/** @param order operations one after the other; one whose answer is not to be explained has no output. */
export function stateTexts(
  { init, step, describeState = inWords }: Model,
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
