/** Tests each matcher with a passed, a failed and an inconclusive run, with and without `.not`. */
import { describe, expect, test } from '@jest/globals';
import type { Fault } from '../formats/plan/plan.ts';
import { smallRunInfo } from '../results/report/testdata/small-run.ts';
import { withExpectedFailures } from '../check/expected/compare-run.ts';
import type { Run } from '../check/facts/facts.ts';
import { cutBetween, RunBuilder } from '../check/testdata/run-builder.ts';
import { judge } from '../check/verdict.ts';
import { expectGolden } from '../support/testing/golden.ts';
import './index.ts';
import { RunHistory } from '../testkit/run-history.ts';
import { ScenarioResult } from '../testkit/run-scenario.ts';

const isolate: Fault = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' };
const nodes = ['n1', 'n2', 'n3'];

/**
 * A correct three-second run of three nodes. Clients write and read, and the leader is isolated for one
 * second.
 */
function correctRun(
  coverage: Run['plan']['coverage'] = [{ name: 'fault:partition', atLeast: 1 }],
): RunBuilder {
  const run = new RunBuilder({ coverage })
    .phase(0, 'start')
    .allUp(40)
    .phase(100, 'faults')
    .step(500, 1_500, 'h1', isolate, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
    .phase(2_500, 'heal')
    .phase(2_510, 'recover');
  for (let ms = 60; ms < 3_000; ms += 50)
    for (const node of nodes) {
      const [leader, term] = ms < 700 ? ['n1', 1] : ['n2', 2];
      run.status(ms, node, { role: node === leader ? 'leader' : 'follower', term });
    }
  for (let ms = 120; ms < 2_800; ms += 20) {
    // No request is served from 500 ms until half a second after the heal.
    if (ms >= 500 && ms < 2_000) continue;
    run.write(`v${ms}`, { process: 0, node: 'n1', from: ms, to: ms + 6 });
    run.read(`v${ms}`, { process: 1, node: 'n2', from: ms + 7, to: ms + 12 });
  }
  return run.write('open', { process: 2, node: 'n1', key: 'y', from: 600, to: 1_400, outcome: 'info' });
}

function historyOf(run: Run): RunHistory {
  return new RunHistory(run, judge(run), smallRunInfo);
}

const correct = historyOf(correctRun().build());
const stale = () => correctRun().read('v200', { process: 4, node: 'n3', from: 2_700, to: 2_705 });
const withCrash = (run: RunBuilder) =>
  run.observe(2_900, { f: 'exit', node: 'n3', value: { code: 7, signal: null, output: 'panic: index 12' } });

/** Returns the first evidence of a property, which must have some. */
function summaryOf(history: RunHistory, property: string): string {
  const summary = history.property(property)?.evidence[0]?.summary;
  if (summary === undefined) throw new Error(`${property} has no evidence`);
  return summary;
}

const unwrapped = (message: string): string => message.replaceAll(/\s+/g, ' ');

/** Returns the message of an expectation that must fail. */
function failing(expectation: () => unknown): string {
  try {
    expectation();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('the expectation passed');
}

describe('toBeLinearizable', () => {
  test('passes for a linearizable history, and fails under .not', () => {
    expect(correct).toBeLinearizable();
    expect(failing(() => expect(correct).not.toBeLinearizable())).toContain(
      'expect(history).not.toBeLinearizable()\n',
    );
  });

  test('fails for a violation, and shows the operations, the faults, the report and the replay command', () => {
    const history = historyOf(stale().build());
    expect(history).not.toBeLinearizable();
    const message = failing(() => expect(history).toBeLinearizable());
    for (const part of [
      'expect(history).toBeLinearizable()\n',
      'v200',
      'n3',
      '2.700 s',
      './my-node --fast',
      'store/20260102T030405-node/report.html',
      'raft-lab replay store/20260102T030405-node/reproducer.json',
    ])
      expect(message).toContain(part);
    expectGolden(message.concat('\n'), new URL('testdata/failure.golden.txt', import.meta.url));
  });

  test('fails for a violation even if a node crashed, and also shows that node’s output', () => {
    const history = historyOf(withCrash(stale()).build());
    expect(history).not.toBeLinearizable();
    const message = failing(() => expect(history).toBeLinearizable());
    expect(unwrapped(message)).toContain(summaryOf(history, 'linearizable'));
    expect(message).toMatch(/panic: index 12.*n3/);
  });

  test.each<[string, Run, string]>([
    ['a required fault had no effect', correctRun([{ name: 'fault:kill', atLeast: 1 }]).build(), 'coverage'],
    ['a node crashed', withCrash(correctRun()).build(), 'alive'],
    [
      'the lab failed',
      correctRun()
        .observe(2_900, { f: 'lab-failure', value: { message: 'the proxy exited' } })
        .build(),
      'lab',
    ],
    ['no operation completed', new RunBuilder({}).phase(0, 'start').build(), 'linearizable'],
  ])('is inconclusive if %s, and fails with and without .not', (_name, run, property) => {
    const history = historyOf(run);
    for (const message of [
      failing(() => expect(history).toBeLinearizable()),
      failing(() => expect(history).not.toBeLinearizable()),
    ]) {
      expect(message).toContain('inconclusive: ');
      expect(unwrapped(message)).toContain(summaryOf(history, property));
    }
  });

  test.each([
    ['a promise', Promise.resolve(correct), 'await'],
    ['an array', [], 'runWorkload'],
  ])('rejects %s', (_name, received, hint) => {
    expect(failing(() => expect(received).toBeLinearizable())).toContain(hint);
  });
});

describe('toHaveOneLeaderPerTerm', () => {
  test('passes if every term had one leader', () => {
    expect(correct).toHaveOneLeaderPerTerm();
  });

  test('fails if two nodes claim to lead the same term', () => {
    const rival = correctRun();
    // n3 claims to lead term 2 in two consecutive status polls, placed between the regular polls (every 50
    // ms).
    for (const ms of [2_020, 2_040]) rival.status(ms, 'n3', { role: 'leader', term: 2 });
    const message = failing(() => expect(historyOf(rival.build())).toHaveOneLeaderPerTerm());
    expect(message).toMatch(/n2.*n3.*term 2|term 2.*n2.*n3/);
    expect(message).not.toContain('inconclusive: ');
  });

  test('is inconclusive without any leader', () => {
    const history = historyOf(new RunBuilder({}).phase(0, 'start').status(50, 'n1', {}).build());
    expect(failing(() => expect(history).toHaveOneLeaderPerTerm())).toMatch(/inconclusive: [^]*\blead/);
    expect(failing(() => expect(history).not.toHaveOneLeaderPerTerm())).toContain('inconclusive: ');
  });
});

describe('toRecoverWithin', () => {
  test('measures from the end of the last fault, not from the end of the workload', () => {
    expect(correct).toRecoverWithin(600);
    expect(correct).not.toRecoverWithin(400);
    expect(unwrapped(failing(() => expect(correct).toRecoverWithin(400)))).toMatch(/0\.400 s.*0\.496 s/);
  });

  test('is inconclusive without a fault', () => {
    const history = historyOf(
      new RunBuilder({})
        .phase(0, 'start')
        .phase(100, 'faults')
        .write('a', { process: 0, from: 200, to: 210 })
        .build(),
    );
    const message = failing(() => expect(history).toRecoverWithin(5_000));
    expect(message).toMatch(/inconclusive: [^]*\bfault\b/);
  });
});

test('an expected failure fails no matcher, and stays in the verdict', () => {
  const accepting = (property: string, run: Run): RunHistory => {
    const list = { file: 'known.yaml', entries: [{ property, reason: 'known' }] };
    return new RunHistory(run, withExpectedFailures(judge(run), list), smallRunInfo);
  };
  const history = accepting('linearizable', stale().build());
  expect(history).toBeLinearizable();
  expect(history.verdict).toBe('fail');
  expect(accepting('alive', withCrash(stale()).build())).not.toBeLinearizable();
});

test.each([
  ['passed', [true, false]],
  ['failed', [false, true]],
  ['inconclusive', [false, false]],
  ['skipped', [false, false]],
] as const)('toPassScenario and its negation for a scenario that is %s', (outcome, expected) => {
  const result = new ScenarioResult(outcome, 'message');
  const holds = (expectation: () => void): boolean => {
    try {
      expectation();
      return true;
    } catch {
      return false;
    }
  };
  expect([
    holds(() => expect(result).toPassScenario()),
    holds(() => expect(result).not.toPassScenario()),
  ]).toEqual(expected);
});
