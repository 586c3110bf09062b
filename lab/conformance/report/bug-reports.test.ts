import { expect, test } from '@jest/globals';
import { raftRuleNames } from '../../check/rules/rules.ts';
import { selectCases, allCases } from '../cases/all-cases.ts';
import { renderCaseList } from './case-list.ts';
import { reportsInMarkdown, describeReports, reportsOfRule } from '../../check/rules/bug-reports.ts';
import { reportsOf } from './describe-failure.ts';

const reports = ['etcd-io/etcd#13951, 2022', 'hashicorp/raft#94, 2016'];

test('names and links each project that had the bug', () => {
  expect(describeReports(reports)).toMatch(
    /^etcd .*2022 \(etcd-io\/etcd#13951\), hashicorp\/raft .*2016 \(hashicorp\/raft#94\)$/,
  );
  expect(reportsInMarkdown(reports)).toBe(
    '[etcd 2022](https://github.com/etcd-io/etcd/issues/13951), [hashicorp/raft 2016](https://github.com/hashicorp/raft/issues/94)',
  );
});

test('a test case that violates another rule gets the bug reports of that rule', () => {
  const [testCase] = selectCases('one-vote');
  if (testCase === undefined) throw new Error('no such test case');
  expect(reportsOf(testCase, testCase.rule)).toEqual(testCase.reports);
  expect(reportsOf(testCase, 'clients-answered')).toEqual(reportsOfRule('clients-answered'));
  expect(reportsOf(testCase, 'equal-applied-hash')).toEqual([]);
});

test('a rule has up to three bug reports, one per project, and some if its test cases have any', () => {
  for (const rule of raftRuleNames) {
    const projects = reportsOfRule(rule).map((report) => report.split('#')[0]);
    expect(projects).toEqual([...new Set(projects)].slice(0, 3));
  }
  const reported = allCases.filter((testCase) => testCase.reports !== undefined).map(({ rule }) => rule);
  expect(reported.filter((rule) => reportsOfRule(rule).length === 0)).toEqual([]);
});

test('the list has every test case, and most have a bug report', () => {
  const lines = renderCaseList(allCases).split('\n');
  const withReports = allCases.filter((testCase) => testCase.reports !== undefined);
  expect(lines).toHaveLength(allCases.length + withReports.length);
  expect(withReports.length / allCases.length).toBeGreaterThan(0.5);
  // The test cases for single lines of the tutorial have none, but no other may lose its report.
  expect(withReports.length).toBeGreaterThanOrEqual(155);
  for (const report of withReports.flatMap((testCase) => testCase.reports ?? []))
    expect(report).toMatch(/^[\w.-]+\/[\w.-]+#\d+, 20[12]\d$/);
});
