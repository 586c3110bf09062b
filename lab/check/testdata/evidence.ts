/** Helpers that assert on the data in evidence text without depending on its wording. */
import { expectGolden } from '../../support/testing/golden.ts';
import type { PropertyOrSkip } from '../property.ts';

/** Returns the summaries of a result, one per line, or the reason why the property was skipped. */
export function summaryOf(result: PropertyOrSkip): string {
  return 'evidence' in result ? result.evidence.map(({ summary }) => summary).join('\n') : result.reason;
}

/** Matches a text that contains each of these names and numbers as a whole word, in any order. */
export function mentioning(...data: readonly (string | number)[]): RegExp {
  const escaped = data.map((datum) => String(datum).replaceAll(/[^\w ]/g, '\\$&'));
  return new RegExp(`^${escaped.map((datum) => `(?=.*(?<![\\w.])${datum}(?!\\w|\\.\\d))`).join('')}`, 's');
}

/** Compares texts with `golden/<name>.txt`. Use it for cases that differ only in their wording. */
export function expectWording(name: string, ...texts: readonly (string | undefined)[]): void {
  expectGolden(`${texts.join('\n')}\n`, new URL(`golden/${name}.txt`, import.meta.url));
}
