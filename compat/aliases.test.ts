/**
 * Checks that the deprecated names in the library and the Jest API behave like their replacements. The tests
 * look them up by string, because the linter rejects direct uses. Deprecated flags and make targets are
 * tested in `lab/cli/__tests__/aliases.test.ts`.
 */
import { expect, jest, test } from '@jest/globals';
import * as lab from '../lab/index.ts';
import * as labJest from '../lab/jest/index.ts';
import { ConformanceResults } from '../lab/testkit/case-results.ts';
import { specFrom } from '../lab/testkit/settings.ts';
import { TestCluster } from '../lab/testkit/test-cluster.ts';

const member = (object: object, name: string): unknown => Reflect.get(object, name);

test.each([
  ['drawPlan', lab, lab.generatePlan],
  ['askRules', labJest, labJest.runConformanceTests],
  ['playSmallTest', labJest, labJest.replayReproducer],
])('%s is the same function as its replacement', (name, module, replacement) => {
  expect(member(module, name)).toBe(replacement);
});

test.each([
  ['toAnswerEveryRule', 'toPassConformanceTests'],
  ['toPassSmallTest', 'toPassReproducer'],
])('the matcher %s behaves like %s', (oldName, name) => {
  // Both matchers reject this value: one because an empty suite is inconclusive, the other because it expects
  // a different type. The error names the matcher that really ran.
  const matchers = expect(new ConformanceResults({ checks: [] }, ''));
  expect(member(matchers, name)).toThrow(name);
  expect(member(matchers, oldName)).toThrow(name);
});

test('the verdict of a result keeps its released values', () => {
  const results = new ConformanceResults({ checks: [] }, '');
  expect([results.outcome, member(results, 'verdict')]).toEqual(['inconclusive', 'undecided']);
});

test.each(['adapter', 'speaks'])('the setting `%s` selects the adapter', async (setting) => {
  expect(await specFrom({ command: 'etcd', [setting]: 'etcd' })).toMatchObject({ adapter: 'etcd' });
});

test('`inflict` calls `injectFault`', () => {
  const injectFault = jest.fn();
  const fault = { kind: 'kill', target: 'n1' };
  Reflect.apply(member(TestCluster.prototype, 'inflict') as () => void, { injectFault }, [fault]);
  expect(injectFault).toHaveBeenCalledWith(fault);
});

test.each(['fixedBy', 'mendedBy'])('the LabError option %s sets both fields', (option) => {
  const flags = { '--image': 'node:24' };
  const error = new lab.LabError('usage', '', { [option]: flags });
  expect([error.fixedBy, member(error, 'mendedBy')]).toEqual([flags, flags]);
});
