import { raftRuleNames, raftRules, type RaftRuleName } from '../../../../lab/check/rules/rules.ts';
import { allCases } from '../../../../lab/conformance/cases/all-cases.ts';
import { reportsInMarkdown, reportsOfRule } from '../../../../lab/check/rules/bug-reports.ts';
import type { MarkdownBlock } from '../../../../bench/support/markdown-table.ts';
import { steps } from '../tutorial.ts';
import { factList, linksTo, partTitles, prose } from './text.ts';

export function rulesPage(): MarkdownBlock[] {
  return [
    '# Rules',
    `A rule is something that every correct Raft satisfies, such as "a node votes for at most one candidate in each term". When a failure names one of these ${raftRuleNames.length} rules, look it up here to see what a correct node does, and what goes wrong otherwise. To run only the [test cases](test-cases.md) of one rule, give its name:`,
    ['```sh', "./raft-lab verify --cmd './my-node' --only one-vote-a-term", '```'],
    '"Possible causes" lists other rules whose violation can lead to this one, so check those too.',
    'In the sources, "Raft" is [the extended Raft paper](https://raft.github.io/raft.pdf), "thesis" is [Diego Ongaro\'s dissertation](https://github.com/ongardie/dissertation), and "contract" is [the lab\'s HTTP API](contract.md).',
    ...Object.entries(partTitles).flatMap(([part, title]) => [
      `## ${title}`,
      ...raftRuleNames.filter((name) => raftRules[name].part === part).flatMap(section),
    ]),
  ];
}

function section(name: RaftRuleName): MarkdownBlock[] {
  const { says, source, correct, impact, causes = [], step } = raftRules[name];
  const taughtIn = steps.find(({ id }) => id === step);
  const cases = allCases.filter(({ rule }) => rule === name).map((each) => each.name);
  return [
    `### ${name}`,
    `${prose(says.slice(0, -1))} (${source}).`,
    factList({
      'What Raft does': prose(correct.en),
      'If it is violated': impact.consequence,
      'Possible causes': linksTo('', causes),
      'Test cases': linksTo('test-cases.md', cases),
      'In the tutorial': taughtIn && `[step ${taughtIn.id}](../../${taughtIn.link})`,
      'Public bug reports': reportsInMarkdown(reportsOfRule(name)),
    }),
  ];
}
