import type { Judgement } from '../../check/verdict.ts';

/** Returns why a run did not pass, or undefined if it did. */
export function doubtOf({ verdict, properties }: Judgement): string | undefined {
  if (verdict === 'pass') return undefined;
  return properties.find((property) => property.verdict !== 'pass')?.evidence[0]?.summary ?? verdict;
}
