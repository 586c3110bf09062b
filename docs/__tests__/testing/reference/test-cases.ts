import { catalogue } from '../../../../lab/conformance/api/catalogue.ts';
import { allCases, extendedCases, knownCases } from '../../../../lab/conformance/cases/all-cases.ts';
import type { HandwrittenCase } from '../../../../lab/conformance/harness/test-case.ts';
import { reportsInMarkdown } from '../../../../lab/check/rules/bug-reports.ts';
import { markdownTable, type MarkdownBlock } from '../../../../bench/support/markdown-table.ts';
import { code, linksTo, partTitles, prose } from './text.ts';

export function testCasesPage(): MarkdownBlock[] {
  return [
    '# Test cases',
    'A test case runs one node, and the lab acts as its peers. In `one-vote`, for example, two candidates request its vote in the same term, and it may grant only one. To run a test case, give its name:',
    ['```sh', "./raft-lab verify --cmd './my-node' --only one-vote", '```'],
    `This page says what a correct node does in each of the ${allCases.length} test cases, their ${extendedCases.length} variations, and the ${catalogue.length} [API checks](#api-checks). [Conformance tests](conformance.md) explains the results. A test case may have these labels:`,
    markdownTable(
      ['label', 'meaning'],
      [
        ['needs', 'It is skipped for a node without this feature of [the contract](contract.md).'],
        [
          'recommendation',
          'Raft does not require this, so a node that differs gets advice, and does not fail.',
        ],
        [
          'variation',
          'By default, it runs only [in virtual time](conformance.md#variations-in-virtual-time).',
        ],
        ['crash points', 'It [cuts the power between the disk writes](crash-points.md) of the node.'],
      ],
    ),
    ...Object.entries(partTitles).flatMap(([part, title]) => [
      `## ${title}`,
      ...knownCases.filter((each) => each.part === part).flatMap(section),
    ]),
    '## API checks',
    'These checks send requests to a small cluster, and compare the responses with the contract. Each name links to the section that it checks.',
    markdownTable(
      ['check', 'requirement', 'needs'],
      catalogue.map((check) => [
        `[${code(check.name)}](contract.md#${check.section})`,
        prose(check.says),
        check.feature && code(check.feature),
      ]),
    ),
  ];
}

function section(testCase: HandwrittenCase): MarkdownBlock[] {
  const { name, says, source, rule, needs = [], reports = [], isAdvice, crashPlan } = testCase;
  const facts = [
    `Rule ${linksTo('rules.md', [rule])}`,
    source,
    needs.length > 0 && `needs ${[...new Set(needs)].map(code).join(', ')}`,
    isAdvice === true && 'recommendation',
    extendedCases.includes(testCase) && 'variation',
    crashPlan !== undefined && 'crash points',
    reports.length > 0 && `reported in ${reportsInMarkdown(reports)}`,
  ];
  return [`### ${name}`, prose(says), facts.filter((fact) => fact !== false).join(' · ')];
}
