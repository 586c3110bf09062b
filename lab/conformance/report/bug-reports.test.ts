import { expect, test } from '@jest/globals';
import { raftRules } from '../../check/invariants/catalogue.ts';
import { selectCases, questions } from '../cases/all-cases.ts';
import { renderCaseList } from './render-results.ts';
import { reportsInMarkdown, describeReports, reportsOf, reportsOfRule } from './bug-reports.ts';

const reports = ['etcd-io/etcd#13951, 2022', 'hashicorp/raft#94, 2016'];

test('a mistake is told with the projects that made it', () => {
  expect(describeReports(reports)).toBe(
    'etcd had this in 2022 (etcd-io/etcd#13951), hashicorp/raft in 2016 (hashicorp/raft#94)',
  );
  expect(reportsInMarkdown(reports)).toBe(
    '[etcd 2022](https://github.com/etcd-io/etcd/issues/13951), [hashicorp/raft 2016](https://github.com/hashicorp/raft/issues/94)',
  );
});

test('another rule that was broken by the way has its own reports', () => {
  const [question] = selectCases('one-vote');
  if (question === undefined) throw new Error('no such question');
  expect(reportsOf(question, question.rule)).toEqual(question.reports);
  expect(reportsOf(question, 'clients-answered')).toEqual(raftRules['clients-answered'].reports);
  expect(reportsOf(question, 'equal-applied-hash')).toEqual([]);
});

test('a rule has the reports of its questions, one of each project', () => {
  const projects = reportsOfRule('reads-need-round').map((report) => report.split('#')[0]);
  expect(projects).toHaveLength(3);
  expect(new Set(projects).size).toBe(3);
});

test('the list has every question, and most of them a report', () => {
  const lines = renderCaseList(questions).split('\n');
  const known = questions.filter((question) => question.reports !== undefined);
  expect(lines).toHaveLength(questions.length + known.length);
  expect(known.length / questions.length).toBeGreaterThan(0.8);
  for (const report of known.flatMap((question) => question.reports ?? []))
    expect(report).toMatch(/^[\w.-]+\/[\w.-]+#\d+, 20[12]\d$/);
});
