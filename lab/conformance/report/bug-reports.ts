/** Public bug reports of other Raft implementations, each in the form "etcd-io/etcd#13951, 2022". */
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import type { TestCase } from '../harness/test-case.ts';
import { allCases } from '../cases/all-cases.ts';

/**
 * Returns the bug reports for the violated rule, which may differ from the rule that the test case is about.
 */
export function reportsOf(testCase: TestCase, rule: RaftRuleName): readonly string[] {
  return rule === testCase.rule ? (testCase.reports ?? []) : reportsOfRule(rule);
}

const reportsMax = 3;

/**
 * Returns a few bug reports for a rule, each from a different project. The reports come from the rule's
 * catalogue entry. If that entry lists none, they come from the test cases that check the rule.
 */
export function reportsOfRule(rule: RaftRuleName): readonly string[] {
  const { reports: own }: { readonly reports?: readonly string[] } = raftRules[rule];
  const reports = own ?? allCases.filter((each) => each.rule === rule).flatMap((each) => each.reports ?? []);
  const byProject = new Map(reports.toReversed().map((report) => [partsOf(report).project, report]));
  return [...byProject.values()].toReversed().slice(0, reportsMax);
}

/**
 * Returns text such as "etcd had this bug in 2022 (etcd-io/etcd#13951), hashicorp/raft in 2016
 * (hashicorp/raft#94)".
 */
export function describeReports(reports: readonly string[]): string {
  return reports
    .map((report, at) => {
      const { issue, project, year } = partsOf(report);
      return `${project}${at === 0 ? ' had this bug' : ''} in ${year} (${issue})`;
    })
    .join(', ');
}

/** Returns the bug reports as Markdown links. */
export function reportsInMarkdown(reports: readonly string[]): string {
  return reports
    .map((report) => {
      const { issue, project, year } = partsOf(report);
      return `[${project} ${year}](https://github.com/${issue.replace('#', '/issues/')})`;
    })
    .join(', ');
}

function partsOf(report: string): Record<'issue' | 'project' | 'year', string> {
  const [issue = '', year = ''] = report.split(', ');
  const [repository = ''] = issue.split('#');
  const [, name = ''] = repository.split('/');
  // Many repositories are named "raft", so such a project is shown with its owner: "hashicorp/raft".
  return { issue, project: name === 'raft' ? repository : name, year };
}
