import { expect, test } from '@jest/globals';
import { raftRules } from '../../check/rules/rules.ts';
import { selectCases, allCases } from '../cases/all-cases.ts';
import { renderCaseList } from './render-results.ts';
import { reportsInMarkdown, describeReports, reportsOf, reportsOfRule } from './bug-reports.ts';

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
  expect(reportsOf(testCase, 'clients-answered')).toEqual(raftRules['clients-answered'].reports);
  expect(reportsOf(testCase, 'equal-applied-hash')).toEqual([]);
});

test('a rule gets the bug reports of its test cases, one per project', () => {
  const projects = reportsOfRule('reads-need-round').map((report) => report.split('#')[0]);
  expect(projects).toHaveLength(3);
  expect(new Set(projects).size).toBe(3);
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
