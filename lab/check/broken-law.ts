/** The simulator ends a node that breaks a law. That decides the run, and more follows from it than the node's end. */
import type { HistoryEvent } from '../formats/history/history.ts';
import type { Cause } from './diagnosis/cause.ts';
import type { BrokenLaw } from './invariants/law.ts';
import { skippedProperty, type PropertyResult, type UnjudgedProperty } from './property.ts';
import { describeRule } from './invariants/catalogue.ts';
import { seconds } from './words.ts';

/** Puts the broken law first, and leaves out the failures that follow from the end of its node. */
export function withLaw(
  { law, node, message, atNs }: BrokenLaw,
  results: readonly (PropertyResult | UnjudgedProperty)[],
  history: readonly HistoryEvent[],
): readonly (PropertyResult | UnjudgedProperty)[] {
  const end = history.find((event) => event.f === 'exit' && event.node === node);
  const summary = `At ${seconds(atNs)}: ${message}`;
  const evidence = [{ summary, events: end === undefined ? [] : [end.index] }];
  const isConsequence = (result: PropertyResult | UnjudgedProperty): boolean =>
    'verdict' in result &&
    (result.name === 'alive' || (result.verdict === 'fail' && result.concern === 'liveness'));
  return [
    { name: law, verdict: 'fail', concern: 'safety', evidence },
    ...results.map((result) =>
      isConsequence(result)
        ? skippedProperty(
            result.name,
            { reason: 'the simulator ends a node that breaks a law', remedy: 'Fix that violation first.' },
            'not-checked',
          )
        : result,
    ),
  ];
}

/** Every law but the core's own assertions is a rule of Raft. */
export function causeByLaw({ law, node, message, atNs }: BrokenLaw): Cause | undefined {
  if (law === 'core') return undefined;
  return { rule: law, says: describeRule(law), proof: [], deed: { node, atNs, says: message } };
}
