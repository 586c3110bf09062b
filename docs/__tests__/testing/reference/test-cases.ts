import { catalogue } from '../../../../lab/conformance/api/catalogue.ts';
import { allCases, extendedCases, knownCases } from '../../../../lab/conformance/cases/all-cases.ts';
import type { HandwrittenCase } from '../../../../lab/conformance/harness/test-case.ts';
import { reportsInMarkdown } from '../../../../lab/check/rules/bug-reports.ts';
import { markdownTable, type MarkdownBlock } from '../../../../lab/legacy/measure/markdown-table.ts';
import { code, linksTo, partTitles, prose } from './text.ts';

export function testCasesPage(): MarkdownBlock[] {
  return [
    '# Test cases',
    `A test case runs one node among fake peers, which send it exactly the messages that put one [rule](rules.md) to the test. This page says what a correct node does in each of the ${allCases.length} test cases, their ${extendedCases.length} variations, and the ${catalogue.length} [API checks](#api-checks). To run one, give its name to \`verify --only\`. [Conformance tests](conformance.md) explains the outcomes.`,
    [
      '- A test case that _needs_ an optional feature of [the contract](contract.md) is skipped for a node without it.',
      '- A _recommendation_ is not required by Raft. A node that does not follow it gets advice, and does not fail for that.',
      '- A _variation_ runs by default only in virtual time, where it is cheap.',
      '- A test case with [_crash points_](crash-points.md) cuts the power between the disk writes of the node.',
    ],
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
