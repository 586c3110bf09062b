/** Completes the caller's wording with process numbers and positions. */
import { inWords } from '../in-words.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Wording } from '../result.ts';

/** Names an operation's author and times in sentences. */
export interface Speech {
  who(operation: Operation): string;
  /** "began at …" and "ended at …". */
  began(operation: Operation): string;
  ended(operation: Operation): string;
}

export function speech(wording: Wording = {}): Speech {
  return {
    who: (operation) => wording.who?.(operation.id) ?? `process ${operation.process}`,
    began: (operation) => `began at ${wording.began?.(operation.id) ?? operation.call}`,
    ended: (operation) =>
      operation.outcome === 'ok'
        ? `ended at ${wording.ended?.(operation.id) ?? operation.return}`
        : 'never had an answer',
  };
}

/** An operation and its answer in the model's words, or as plain data. */
export function inModelWords({ describeOperation }: Model, { input, output }: Operation): string {
  if (describeOperation !== undefined) return describeOperation(input, output);
  return output === undefined ? inWords(input) : `${inWords(input)} → ${inWords(output)}`;
}

/** Begins a sentence. */
export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
