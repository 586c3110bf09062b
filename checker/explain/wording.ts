/** Formats clients and times for explanations, using the caller's `Wording` or else plain numbers. */
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Wording } from '../result.ts';

/** Phrases that name an operation's client and times in an explanation. */
export interface Phrases {
  who(operation: Operation): string;
  /** `began` and `ended` return the phrases "began at …" and "ended at …". */
  began(operation: Operation): string;
  ended(operation: Operation): string;
}

export function phrasesOf(wording: Wording = {}): Phrases {
  return {
    who: (operation) => wording.who?.(operation.id) ?? `process ${operation.process}`,
    began: (operation) => `began at ${wording.began?.(operation.id) ?? operation.call}`,
    ended: (operation) =>
      operation.outcome === 'ok'
        ? `ended at ${wording.ended?.(operation.id) ?? operation.return}`
        : 'never returned',
  };
}

/** Describes an operation with the model's `describeOperation`, or else as plain data. */
export function describeWithModel({ describeOperation }: Model, { input, output }: Operation): string {
  if (describeOperation !== undefined) return describeOperation(input, output);
  return output === undefined ? formatValue(input) : `${formatValue(input)} → ${formatValue(output)}`;
}

/** Capitalizes the first letter. */
export function sentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
