import { stuck, worstFirst, type Impact } from '../../check/rules/impacts.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { impactsOf } from '../../check/severity.ts';
import type { Judgement } from '../../check/verdict.ts';
import { isObserved } from './select-finding.ts';

/** Returns the worst impact of a run's failures. A cause that is only inferred does not describe it. */
export function impactOfRun({ cause, properties }: Judgement): Impact {
  const diagnosed = cause && isObserved(cause) ? raftRules[cause.rule].impact : undefined;
  const impacts = properties
    .filter(({ outcome }) => outcome === 'failed')
    .flatMap((property) => impactsOf(property, diagnosed));
  return impacts.toSorted(worstFirst)[0] ?? stuck;
}
