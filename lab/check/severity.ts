/** Rates the failures of a run, so that reports and the shrinker follow the worst. */
import { impactOfRule } from './finding.ts';
import { bypassedLinks } from './judged-by.ts';
import type { PropertyResult } from './property.ts';
import { crashed, stuck, worstFirst, type Impact } from './rules/impacts.ts';
import { isRaftRule, raftRules } from './rules/rules.ts';

const inconsistent: Impact = {
  severity: 'data',
  consequence: 'Clients can read wrong data, or lose a write.',
};

const untestable: Impact = {
  severity: 'progress',
  consequence: 'The lab cannot partition these nodes, so it cannot test them.',
};

/** The consequences of the safety properties whose failure shows no wrong data. */
const withoutDataLoss: Readonly<Partial<Record<string, string>>> = {
  answers: 'Clients get responses that they cannot use.',
  budget: 'Needless traffic can saturate the network.',
  compaction: 'The log can grow until the disk or the memory is full.',
};

/** @param diagnosed may describe the consequence more exactly, but never changes the severity */
export function impactsOf({ name, concern, evidence }: PropertyResult, diagnosed?: Impact): Impact[] {
  // `core` is an assertion in a simulated node. The simulator's other invariants have the names of their rules.
  if (name === 'alive' || name === 'core') return [crashed];
  if (name === bypassedLinks) return [untestable];
  const ofRules = isRaftRule(name)
    ? [raftRules[name].impact]
    : evidence.flatMap((each) => impactOfRule(each) ?? []);
  if (concern === 'safety' && ofRules.length > 0) return ofRules;
  const consequence = withoutDataLoss[name];
  if (consequence !== undefined) return [{ severity: 'progress', consequence }];
  const observed = concern === 'safety' ? inconsistent : stuck;
  return [diagnosed?.severity === observed.severity ? diagnosed : observed];
}

/** Returns the failures of the node that have the worst severity, in their order. */
export function worstFailures(properties: readonly PropertyResult[]): PropertyResult[] {
  const rated = properties
    .filter(({ outcome }) => outcome === 'failed')
    .flatMap((property) => impactsOf(property).map(({ severity }) => ({ property, severity })));
  const [worst] = rated.toSorted(worstFirst);
  return [
    ...new Set(rated.flatMap(({ property, severity }) => (severity === worst?.severity ? property : []))),
  ];
}
