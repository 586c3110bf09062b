/** Groups test cases by the section of the Raft paper or thesis that they cite first. */
import type { Section } from '../../stages/checks/reported-check.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';

const crashPoints: Section = { name: 'crash points', cites: 'Raft, figure 2' };
const other: Section = { name: 'other', cites: '' };

const bySource: readonly (Section & { readonly source: RegExp })[] = [
  { name: 'terms', cites: 'Raft §5.1', source: /^Raft §5\.1/ },
  { name: 'elections', cites: 'Raft §5.2, thesis §9.6', source: /^(Raft §5\.2|thesis §9)/ },
  { name: 'replication', cites: 'Raft §5.3', source: /^Raft §5\.3/ },
  { name: 'safety', cites: 'Raft §5.4', source: /^Raft §5\.4/ },
  { name: 'state and RPCs', cites: 'Raft, figure 2', source: /^(Raft, figure 2|Raft §5\.5|thesis §10)/ },
  { name: 'membership', cites: 'Raft §6, thesis §4', source: /^(Raft §6|thesis §4|Ongaro)/ },
  { name: 'snapshots', cites: 'Raft §7', source: /^Raft(, figure 13| §7)/ },
  { name: 'clients', cites: 'Raft §8, thesis §6', source: /^(Raft §8|thesis §6)/ },
  { name: 'leadership transfer', cites: 'thesis §3.10', source: /^thesis §3\.10/ },
  { name: 'contract', cites: 'docs/reference/contract.md', source: /^contract/ },
];

/** The sections are ranked in the order of the paper. */
export function sectionOf({ source, crashPlan }: TestCase<CheckName>): Section {
  const section =
    crashPlan === undefined ? (bySource.find((each) => each.source.test(source)) ?? other) : crashPoints;
  return {
    name: section.name,
    cites: section.cites,
    rank: [...bySource, crashPoints, other].indexOf(section),
  };
}
