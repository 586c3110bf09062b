import { expect, test } from '@jest/globals';
import type { RunSetup } from '../formats/history/setup.ts';
import { savedHeader } from '../formats/plan/scenario/shrunk.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { untestedIn } from './untested.ts';
import { judge } from './verdict.ts';

const at = (from: number, key = 'x') => ({ process: from, node: 'n1', key, from, to: from + 5 });

function replay(kind: string, setup: RunSetup = {}, line = 'sleep 1s'): RunBuilder {
  const scenarios = [{ name: 'bug', text: `${savedHeader}: ${kind}\n${line}`, idPrefix: 's' }];
  return new RunBuilder({ scenarios })
    .allUp(0)
    .observe(1, { f: 'setup', value: { hasAdapter: true, declares: [], ...setup } })
    .status(2, 'n1', { role: 'follower', features: [] })
    .write('a', at(10))
    .read('a', at(110))
    .readBack(100, 150, 'n1');
}

function whyInconclusive(run: RunBuilder): string | undefined {
  const result = judge(run.build()).properties.find(({ name }) => name === 'saved-failure');
  return result?.outcome === 'inconclusive' ? result.reason : undefined;
}

test.each<[string, RunBuilder, RegExp]>([
  ['an operation', replay('linearizable/repeated-write'), /repeated-write.*append/],
  ['current reads', replay('linearizable/stale-read', { localReads: 'all' }), /localReads: all/],
  ['a known leader', replay('linearizable/stale-read', { localReads: 'followers' }), /role and the term/],
  ['a property', replay('messages/one-vote'), /peer protocol/],
  ['a workload', replay('workload'), /custom workload/],
  ['membership changes', replay('membership'), /"membership"/],
  ['the feature of an optional line', replay('alive', {}, 'try transfer n2'), /"transfer"/],
])('a replay without %s is inconclusive, and says so', (_, run, reason) => {
  expect(whyInconclusive(run)).toMatch(reason);
});

test.each([
  ['appends', replay('linearizable/repeated-write').append('b;', at(20, 'list'))],
  ['current reads', replay('linearizable/stale-read')],
  ['final reads', replay('linearizable/lost-write', { localReads: 'all' })],
  ['another failure', replay('linearizable/repeated-write').read('invented', at(30))],
])('a replay with %s keeps its verdict', (_, run) => {
  expect(whyInconclusive(run)).toBeUndefined();
});

test('a pass names the reads at the leader unless it has checked one', () => {
  const untested = (run: RunBuilder): string[] => untestedIn(judge(run.build())).map(({ en }) => en);
  const run = (): RunBuilder => replay('alive', { localReads: 'followers' });
  const leading = run().status(100, 'n1', { role: 'leader' }).status(130, 'n1', { role: 'leader' });
  expect(untested(run())).toContainEqual(expect.stringContaining('leader'));
  expect(untested(leading)).not.toContainEqual(expect.stringContaining('leader'));
});

test("a store's pass names appends unless one has succeeded", () => {
  expect(untestedIn(judge(replay('alive').build()))).toContainEqual(
    expect.objectContaining({ en: 'appends' }),
  );
  expect(untestedIn(judge(replay('alive').append('b;', at(20, 'list')).build()))).not.toContainEqual(
    expect.objectContaining({ en: 'appends' }),
  );
});
