/** The runner on fixtures without nodes. A check's name lists its outcome in each batch. */
import { expect, test } from '@jest/globals';
import { concludeCheck, failedCheck, type CheckResult } from '../../check/check-result.ts';
import type { CheckKind, Named } from './check-kind.ts';
import { runChecks, type Batch, type Fixture, type RunOptions } from './run-checks.ts';

const kind: CheckKind<CheckResult> = {
  noun: 'check',
  failureOf: ({ name, outcome }) => (outcome === 'failed' ? { api: name, seen: '' } : undefined),
  checksOf: () => [],
};

function resultOf(name: string, batch: number): CheckResult {
  if (name[batch] === '?') return { name, outcome: 'inconclusive', cause: 'node', reason: '' };
  return name[batch] === 'f' ? failedCheck(name, 'safety', '') : concludeCheck(name, { runs: 1 });
}

/**
 * Runs two batches. The first leaves its inconclusive results to the second, which has the open checks, or all if it
 * `startsOver`. Returns what ran, and the results.
 */
async function run(
  names: readonly string[],
  {
    startsOver,
    ...traits
  }: Pick<Batch<Named, CheckResult>, 'runsToEnd'> & { readonly startsOver?: true } = {},
  options: RunOptions<CheckResult> = {},
) {
  const checks = names.map((name) => ({ name }));
  const ran: string[][] = [];
  const fixture: Fixture<Named, CheckResult> = function* (open) {
    for (const at of [0, 1]) {
      const own: string[] = [];
      ran.push(own);
      yield {
        ...traits,
        checks: startsOver ? checks : open(),
        run({ name }) {
          own.push(name);
          const result = resultOf(name, at);
          return Promise.resolve(at === 0 && result.outcome === 'inconclusive' ? undefined : result);
        },
      };
    }
  };
  const results = await runChecks(kind, checks, fixture, options);
  return { ran, results: results.map(({ outcome }) => outcome) };
}

test('only a check without a result is repeated, and the results keep the order of the checks', async () => {
  expect(await run(['?p', 'fp', '??'])).toEqual({
    ran: [
      ['?p', 'fp', '??'],
      ['?p', '??'],
    ],
    results: ['passed', 'failed', 'inconclusive'],
  });
});

test('a batch that starts over replaces every earlier result but a failure', async () => {
  expect(await run(['fp', 'pf', '?p', 'pp'], { startsOver: true })).toEqual({
    ran: [
      ['fp', 'pf', '?p', 'pp'],
      ['fp', 'pf', '?p', 'pp'],
    ],
    results: ['failed', 'failed', 'passed', 'passed'],
  });
});

test('a run stops at the first failure that is not expected', async () => {
  const expected = { file: '', entries: [{ api: 'f1', reason: '' }] };
  const { ran } = await run(['f1', 'f2', 'p'], {}, { stopsAtFailure: true, expected });
  expect(ran).toEqual([['f1', 'f2']]);
});

test('a cheap batch runs to its end after a failure, but no later batch starts', async () => {
  expect(await run(['f', '?p', 'p'], { runsToEnd: true }, { stopsAtFailure: true })).toEqual({
    ran: [['f', '?p', 'p']],
    results: ['failed', 'passed'],
  });
});

test('an error aborts the other lanes, and the fixture is released after they have ended', async () => {
  const events: string[] = [];
  const error = new Error('no port is free');
  const checks = [{ name: 'waits' }, { name: 'throws' }, { name: 'never starts' }];
  const fixture: Fixture<Named, CheckResult> = function* (_, signal) {
    try {
      yield {
        checks,
        lanes: 2,
        async run({ name }) {
          if (name === 'throws') throw error;
          await new Promise((resolve) => signal.addEventListener('abort', resolve));
          events.push(name);
          throw new Error('the node was killed');
        },
      };
    } finally {
      events.push('released');
    }
  };
  await expect(runChecks(kind, checks, fixture)).rejects.toBe(error);
  expect(events).toEqual(['waits', 'released']);
});
