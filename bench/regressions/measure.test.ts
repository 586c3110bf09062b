import { expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Case } from './cases.ts';
import { failuresOf, type RunResults } from './failures.ts';
import { findingsOf, replaysOf, type Command, type Finding, type Replays } from './measure.ts';
import { summarize, type ReplayedFinding, type Row } from './summary.ts';

function failing(name: string, evidence: RunResults['properties'][number]['evidence'][number]): RunResults {
  return {
    properties: [
      { name: 'alive', verdict: 'pass', evidence: [{}] },
      { name, verdict: 'fail', evidence: [evidence] },
    ],
  };
}

function command(exitCode: number, json: object): Command {
  return { exitCode, beganMs: 0, seconds: 3, stdout: JSON.stringify(json) };
}

function findingOf(results: RunResults, wanted: Case): Finding | undefined {
  const run = mkdtempSync(join(tmpdir(), 'regressions-'));
  try {
    const scenario = join(run, 'failed.scenario');
    mkdirSync(join(run, 'nodes'));
    writeFileSync(join(run, 'history.jsonl'), '');
    writeFileSync(join(run, 'results.json'), JSON.stringify(results));
    writeFileSync(scenario, '# title\nnodes 3\n\n  # remark\nwrite x # once\n');
    return findingsOf(command(1, { findings: [{ headline: 'failed', run, scenario }] }), wanted)[0];
  } finally {
    rmSync(run, { recursive: true });
  }
}

const staleRead = failing('linearizable', { harm: 'stale-read', rule: 'reads-need-own-term' });

test('a failure is named by its harm, as a stall, or by its rule or property', () => {
  const runs = [
    staleRead,
    failing('recovers', { signature: 'stall: no leader' }),
    failing('status-promises', { rule: 'term-remembered' }),
    failing('alive', { signature: 'panic: #' }),
  ];
  const harms = runs.flatMap(failuresOf).map(({ harm }) => harm);
  expect(harms).toEqual(['stale-read', 'stall', 'term-remembered', 'alive']);
});

test('a finding has its harm, and the lines of its scenario without comments and blank lines', () => {
  const finding = findingOf(staleRead, { name: 'kv', breaks: ['linearizable'] });
  expect(finding).toMatchObject({ counts: true, harm: 'stale-read', lines: 2 });
});

test('an expected failure does not make a finding count', () => {
  const results = { ...staleRead, expectedFailures: { unexpected: [{ property: 'alive' }] } };
  const finding = findingOf(results, { name: 'kv', breaks: ['linearizable'] });
  expect(finding).toMatchObject({ counts: false, harm: 'alive' });
});

test('a replay that fails with another harm is counted apart', () => {
  const lostWrite = failing('linearizable', { harm: 'lost-write' });
  const commands = [command(1, staleRead), command(1, lostWrite), command(0, {}), command(3, {})];
  expect(replaysOf(commands, 'stale-read')).toEqual({
    commands: 4,
    sameHarm: 1,
    otherHarms: ['lost-write'],
    passed: 1,
    longestSeconds: 3,
  });
});

test('the summary covers the first finding that counts in each build', () => {
  const replays = (sameHarm: number, otherHarms: string[] = []): Replays => {
    return { commands: 10, sameHarm, otherHarms, passed: 0, longestSeconds: 1 };
  };
  const red = (finding: Partial<ReplayedFinding>): Row => ({
    name: 'kv',
    side: 'buggy',
    outcome: 'red',
    seconds: 60,
    findings: [
      { headline: 'another bug', counts: false, seconds: 1, lines: 99 },
      { headline: 'the bug', counts: true, seconds: 40, ...finding },
    ],
  });
  const rows = [
    red({ lines: 10, replays: { buggy: replays(9), fixed: replays(0) } }),
    red({ lines: 20, replays: { buggy: replays(8, ['stall']), fixed: replays(0, ['stall']) } }),
    red({}),
  ];
  const figures = summarize(rows).map((sentence) => sentence.match(/\d+/g)?.map(Number));
  const [builds, scenarios, reliable, failingOnFixed] = figures;
  expect(builds).toEqual([3, 0, 3, 40]);
  expect(scenarios).toEqual([2, 3, 15]);
  expect(reliable).toEqual([1, 3, 90]);
  expect(failingOnFixed).toEqual([1, 2]);
});
