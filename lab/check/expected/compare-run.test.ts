import { describe, expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import { smallRun } from '../../results/report/testdata/small-run.ts';
import type { Run } from '../facts/facts.ts';
import { evidenceMax } from '../finding.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { judge } from '../verdict.ts';
import { reportedJudgement, withExpectedFailures } from './compare-run.ts';
import type { ExpectedFailure, FailureId } from './expected-failures.ts';

function compare(run: Run, ...entries: readonly (FailureId & Pick<ExpectedFailure, 'flaky'>)[]) {
  const list = { file: 'known.yaml', entries: entries.map((entry) => ({ ...entry, reason: 'known' })) };
  return withExpectedFailures(judge(run), list);
}

const stale = smallRun({ stale: true });
const correct = smallRun({ stale: false });
const staleRead = { property: 'linearizable' };

test('an expected failure stays in the verdict, and leaves the exit code to the other properties', () => {
  const judgement = compare(stale, staleRead);
  expect(judgement).toMatchObject({ verdict: 'fail', exitCode: 1 });
  expect(judgement.comparison).toMatchObject({
    exitCode: judge(correct).exitCode,
    expected: [{ ...staleRead, reason: 'known' }],
    unexpected: [],
    noLongerFailing: [],
  });
  expect(reportedJudgement(judgement).properties.map(({ name }) => name)).not.toContain('linearizable');
});

test('an entry for another rule or another property accepts nothing', () => {
  const { comparison } = compare(stale, { ...staleRead, rule: 'retries-once' }, { property: 'quorum' });
  expect(comparison).toMatchObject({ exitCode: 1, expected: [], unexpected: [staleRead] });
});

test('an entry is pointed out only if its property ran, and the entry is not flaky', () => {
  const others = [{ property: 'messages' }, { property: 'alive', flaky: true }, { case: 'one-vote' }];
  expect(compare(correct, staleRead, ...others).comparison?.noLongerFailing).toMatchObject([staleRead]);
});

const at = (process: number, from: number) => ({ process, from, to: from + 5 });

test('an accepted violation does not hide another one on the same key', () => {
  const run = new RunBuilder()
    .allUp(0)
    .write('a', at(0, 10))
    .write('b', at(0, 20))
    .read('a', at(1, 30))
    .read('a', at(1, 40))
    .write('rejected', { ...at(0, 50), outcome: 'fail' })
    .read('rejected', at(1, 60))
    .build();
  expect(judge(run).properties[0]?.evidence.map(({ rule }) => rule)).toEqual(['no-means-never']);
  const rejectedWrite = { ...staleRead, rule: 'no-means-never' } as const;
  expect(compare(run, rejectedWrite).comparison).toMatchObject({
    exitCode: 1,
    unexpected: [{ rule: undefined }],
  });
  expect(compare(run, staleRead).comparison).toMatchObject({ exitCode: 1, unexpected: [rejectedWrite] });
  expect(compare(run, staleRead, rejectedWrite).comparison?.unexpected).toEqual([]);
});

describe('harms', () => {
  const staleThen = (last: string): Run =>
    new RunBuilder()
      .allUp(0)
      .write('a', at(0, 10))
      .write('b', at(0, 20))
      .read('a', at(1, 30))
      .write('c', at(0, 40))
      .read(last, at(1, 110))
      .readBack(100, 150, 'n1')
      .build();
  const onlyStale = { ...staleRead, harm: 'stale-read' } as const;

  test('an entry with a harm accepts only that, and the rest of the key is checked', () => {
    expect(compare(staleThen('c'), onlyStale).comparison).toMatchObject({
      expected: [onlyStale],
      unexpected: [],
    });
    expect(compare(staleThen('b'), onlyStale).comparison?.unexpected).toMatchObject([{ harm: 'lost-write' }]);
    expect(compare(staleThen('z'), onlyStale).comparison?.unexpected).toMatchObject([
      { harm: 'invented-value' },
    ]);
  });

  test('an accepted stale read is no pass unless the lab has looked for a loss', () => {
    expect(compare(stale, onlyStale).remaining?.properties[0]).toMatchObject({ outcome: 'inconclusive' });
    expect(compare(staleThen('c'), onlyStale).remaining?.properties[0]).toMatchObject({ outcome: 'passed' });
  });

  test('an entry without a harm still accepts a loss, which is then pointed out', () => {
    const hidden = (last: string) =>
      compare(staleThen(last), staleRead).comparison?.expected.filter(({ isHidden }) => isHidden);
    expect(compare(staleThen('b'), staleRead).comparison?.unexpected).toEqual([]);
    expect(hidden('b')).toMatchObject([{ harm: 'lost-write', reason: 'known' }]);
    expect(hidden('c')).toEqual([]);
  });

  test('an update accepts each failure by its harm', () => {
    const list = { file: 'known.yaml', entries: [], isUpdating: true };
    expect(withExpectedFailures(judge(staleThen('c')), list).comparison?.expected).toMatchObject([onlyStale]);
  });
});

test('a new violation is found behind more accepted ones than a property shows', () => {
  const voters = Array.from({ length: evidenceMax + 1 }, (_, index) => `n${index + 3}`);
  const vote = { type: 'RequestVote', term: 5, lastLogIndex: 0, lastLogTerm: 0 } as const;
  const exchanges = [
    ...voters.flatMap((to) => ['n1', 'n2'].map((from) => ({ from, to, term: 5, voteGranted: true }))),
    { from: 'n1', to: 'n3', term: 4, voteGranted: false },
  ];
  const messages = exchanges.flatMap(({ from, to, ...answer }, id): MessageLine[] => [
    { time: 2 * id, id, from, to, call: vote },
    { time: 2 * id + 1, re: id, answer },
  ]);
  const facts = new RunBuilder({ nodes: ['n1', 'n2', ...voters] })
    .status(1, 'n1', { features: ['rpc'] })
    .build();
  const judgement = compare({ ...facts, messages }, { property: 'messages', rule: 'one-vote-a-term' });
  const shown = judgement.properties.flatMap(({ evidence }) => evidence.map(({ rule }) => rule));
  expect(shown).not.toContain('terms-grow');
  expect(judgement.comparison).toMatchObject({ exitCode: 1, unexpected: [{ rule: 'terms-grow' }] });
  expect(reportedJudgement(judgement).cause?.rule).toBe('terms-grow');
});

test('an accepted decrease of the term does not hide a term that is lost in a restart', () => {
  const restartingIn = (term: number) =>
    new RunBuilder()
      .allUp(0)
      .status(10, 'n1', { term: 5 })
      .status(20, 'n1', { term: 4 })
      .life(30, 'n1', 'down', 1)
      .life(40, 'n1', 'up', 2)
      .status(50, 'n1', { term }, { life: 2 })
      .build();
  const newRules = (term: number) =>
    compare(restartingIn(term), { rule: 'terms-grow' }).comparison?.unexpected.map(({ rule }) => rule);
  expect(newRules(1)).toEqual(['term-remembered']);
  expect(newRules(4)).toEqual([]);
});

test('a signature accepts the same crash with other numbers, but no other crash', () => {
  const crash = (message: string): Run => {
    const run = new RunBuilder().allUp(0).build();
    const value = { code: 2, signal: null, output: `panic: ${message}\n` };
    const exit = {
      index: run.history.length,
      time: 1e9,
      process: 'observer',
      type: 'info',
      f: 'exit',
      node: 'n1',
      value,
    } as const;
    return { ...run, history: [...run.history, exit] };
  };
  const known = compare(crash('commit 17 of a3f9 is out of range [1 2]')).comparison?.unexpected ?? [];
  expect(known).toMatchObject([{ property: 'alive', signature: expect.stringContaining('[#]') }]);
  expect(compare(crash('commit 5 of 77b is out of range [3]'), ...known).comparison?.unexpected).toEqual([]);
  expect(compare(crash('no such entry'), ...known).comparison?.unexpected).toHaveLength(1);
  expect(compare(crash('no such entry'), { property: 'alive' }).comparison?.unexpected).toEqual([]);
});
