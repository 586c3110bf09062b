/** A test case cannot fail a node without a witness. */
import { expect, test } from '@jest/globals';
import { sourcesOf } from '../../check/invariants/testdata/deciders.ts';
import { Untranslatable } from '../../adapters/protocols/peer-protocol.ts';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { exitCodeOfCases } from '../fixture/suite-result.ts';
import { carriesEntries } from './calls.ts';
import * as must from './must.ts';
import { advice, Inconclusive } from './outcome.ts';
import type { TestCase } from './test-case.ts';
import { isDefinite, isGrant, type Witness } from './witness.ts';

async function exitCodeWith(run: TestCase['run']): Promise<number> {
  const cases = [{ name: 'scripted', rule: 'takes-entries', source: 'Raft §5', says: '', run } as const];
  return exitCodeOfCases(await runCasesInVirtualTime({ seed: 1, cases }));
}

test('a rejection, a silence and an unknown outcome are not witnesses', () => {
  const rejection = { term: 1, success: false } as const;
  const unknown = { type: 'info', error: 'timeout' } as const;
  // @ts-expect-error A rejection is not a grant.
  ({ granted: rejection }) satisfies Witness;
  // @ts-expect-error An unknown outcome promises the client nothing.
  ({ outcome: unknown }) satisfies Witness;
  expect([isGrant(rejection), isGrant(undefined), isDefinite(unknown)]).toEqual([false, false, false]);
});

test('no other code creates the errors and timeouts that stand for a witness', () => {
  const filesWith = (pattern: RegExp): string[] =>
    sourcesOf('conformance/**/*.ts').flatMap(({ file, text }) => (pattern.test(text) ? file : []));
  expect(filesWith(/new (?:ViolationError|CitedViolation|CaseViolation)\(/)).toEqual([
    'conformance/harness/outcome.ts',
  ]);
  expect(filesWith(/new Timeout\(/)).toEqual(['conformance/harness/time.ts']);
});

test('entries that the peer protocol cannot express skip the test case', async () => {
  const run: TestCase['run'] = async (harness) => {
    const call = harness.peers.call.bind(harness.peers);
    harness.peers.call = (...args) =>
      carriesEntries(args[1]) ? Promise.reject(new Untranslatable('joint-change', '')) : call(...args);
    await harness.lead('n2').write('x', 'one').replicate();
  };
  expect(await exitCodeWith(run)).toBe(3);
});

test('advice does not fail the suite', async () => {
  expect(
    await exitCodeWith(({ inaction }) => Promise.reject(advice(inaction, 'a vote', 'n1 granted none'))),
  ).toBe(0);
});

test('inaction is a failure only after the whole liveness timeout', async () => {
  const waiting =
    (withinMs?: number): TestCase['run'] =>
    ({ time }) =>
      must.eventually(
        time.until('nothing', () => undefined, { withinMs: withinMs ?? time.livenessTimeoutMs }),
        'progress',
        'n1 made none',
      );
  expect(await exitCodeWith(waiting(100))).toBe(3);
  expect(await exitCodeWith(waiting())).toBe(2);
  expect(new Inconclusive('n1 leads', 'it did not', undefined, 'voters-campaign').requiredBy).toBeUndefined();
});
