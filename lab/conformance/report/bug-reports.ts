/** Public reports of a mistake in other implementations, each in the form "etcd-io/etcd#13951, 2022". */
import { raftRules, type RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { TestCase } from '../harness/test-case.ts';
import { questions } from '../cases/all-cases.ts';

/** Those of the rule that was broken, which need not be the one that the question is about. */
export function reportsOf(question: TestCase, rule: RaftRuleName): readonly string[] {
  return rule === question.rule ? (question.reports ?? []) : reportsOfRule(rule);
}

const reportsMax = 3;

/** Some of different projects: the rule's own, or those of the questions about it. */
export function reportsOfRule(rule: RaftRuleName): readonly string[] {
  const { reports: own }: { readonly reports?: readonly string[] } = raftRules[rule];
  const reports = own ?? questions.filter((one) => one.rule === rule).flatMap((one) => one.reports ?? []);
  const ofProjects = new Map(reports.toReversed().map((report) => [partsOf(report).project, report]));
  return [...ofProjects.values()].toReversed().slice(0, reportsMax);
}

/** As in "etcd had this in 2022 (etcd-io/etcd#13951), hashicorp/raft in 2016 (hashicorp/raft#94)". */
export function describeReports(reports: readonly string[]): string {
  return reports
    .map((report, at) => {
      const { issue, project, year } = partsOf(report);
      return `${project}${at === 0 ? ' had this' : ''} in ${year} (${issue})`;
    })
    .join(', ');
}

/** Links for a page in Markdown. */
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
  // Many are called "raft".
  return { issue, project: name === 'raft' ? repository : name, year };
}
