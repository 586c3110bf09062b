/** A checkpoint ends soon, and says where it was, whatever the node keeps doing. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { guestSimulator } from '../sim/simulator/guest-simulator.ts';
import { outcomeOf } from '../../stages/result.ts';
import { runCases } from '../../conformance/stages/run-cases.ts';
import { casesNamed, selectionOf } from '../stages/selection.ts';
import { memoryTestbed } from '../stages/memory-testbed.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { checkpointsOf } from './checkpoint.ts';
import { edited, writeSolution } from './testing/solution.ts';
import { checksNamed } from '../../conformance/api/catalogue.ts';
import type { RealHost } from '../../stages/testbed/host.ts';

const context = { out: '', signal: new AbortController().signal };

async function testbedWith(step: string, from = '', to = ''): Promise<SimTestbed> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-budgets-'));
  const { source } = await writeSolution('typescript', folder.path, step);
  return memoryTestbed(guestSimulator(threadGuest(edited(source, from, to)), { findsLines: false }), 'en');
}

test('a leader without a no-op is asked for a read in one attempt, on one host', async () => {
  const testbed = await testbedWith('2.5', 'this.propose({ term: this.currentTerm, command: null });');
  let attempts = 0;
  const cases = casesNamed(['no-read-before-own-entry']).map((testCase): TestCase => ({
    ...testCase,
    cluster: {},
    run(harness) {
      attempts += 1;
      return testCase.run(harness);
    },
  }));
  const { results } = await runCases(
    { ...testbed, real: { ...testbed.virtual } as unknown as RealHost },
    context,
    cases,
  );
  expect([results.map(({ outcome }) => outcome), attempts]).toEqual([['skipped'], 1]);
});

test('a test case that never ends is inconclusive, and names its wait', async () => {
  const cases = casesNamed(['one-vote']).map((testCase): TestCase => ({
    ...testCase,
    cluster: { electionMs: [60, 80] },
    run: ({ time }) => time.until('n1 rests', () => undefined, { withinMs: Infinity }),
  }));
  const { results } = await runCases(await testbedWith('1.2'), context, cases, { isCheckpoint: true });
  expect(results).toMatchObject([{ outcome: 'inconclusive', precondition: 'n1 rests' }]);
});

test.each([
  ['the API check one-leader', selectionOf({ api: checksNamed(['one-leader']) })],
  [
    'the test case heartbeats-are-regular, while it waited for',
    selectionOf({ cases: casesNamed(['heartbeats-are-regular']) }),
  ],
  ['seed 1', selectionOf({ search: { seeds: 100 } })],
])('a wasteful node is stopped in %s', async (where, selection) => {
  const place = 'becomeLeader(): void {';
  const testbed = await testbedWith(
    '3.4',
    place,
    `${place} for (let i = 0; i < 13e4; i++) this.journal.flush();`,
  );
  const result = await checkpointsOf(testbed).run(context, selection);
  expect(outcomeOf(result)).toBe('inconclusive');
  expect(result.screen).toMatchObject({
    headline: expect.stringContaining('disk'),
    facts: [['stopped in', expect.stringContaining(where)]],
  });
});

test('a node that repeats a rejected request without a pause is shown its last exchanges', async () => {
  const testbed = await testbedWith(
    '2.3',
    'this.nextIndex.set(peer, response.retryFrom ?? request.prevLogIndex);',
  );
  const selection = selectionOf({ cases: casesNamed(['follower-led-back']) });
  const { screen } = await checkpointsOf(testbed).run(context, selection);
  const [request, response, ...again] = screen?.steps?.map(({ text }) => text) ?? [];
  expect([request, response]).toEqual([
    expect.stringContaining('AppendEntries'),
    expect.stringContaining('refused'),
  ]);
  expect(again).toEqual([request, response]);
  expect(JSON.stringify(screen?.facts)).not.toContain('exits');
});
