import { afterEach, expect, jest, test } from '@jest/globals';
import { runConformanceTests, runPlan, runScenario, scenarios, startCluster } from './index.ts';
import { requireRealTimers } from './real-timers.ts';

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

const allButTicks = [
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
  'clearImmediate',
  'hrtime',
  'performance',
] as const;

test.each<[string, () => unknown]>([
  ['setTimeout', () => jest.useFakeTimers()],
  ['setInterval', () => jest.useFakeTimers({ legacyFakeTimers: true })],
  ['setImmediate', () => jest.useFakeTimers({ advanceTimers: true })],
  ['process.nextTick', () => jest.useFakeTimers({ doNotFake: [...allButTicks] })],
  ['setTimeout', () => jest.spyOn(globalThis, 'setTimeout').mockReturnValue(0 as never)],
  ['performance.now', () => jest.spyOn(performance, 'now').mockReturnValue(5)],
  [
    'process.hrtime.bigint',
    () =>
      jest
        .spyOn(process.hrtime, 'bigint')
        .mockReturnValueOnce(0n)
        .mockReturnValue(10n ** 12n),
  ],
])('a fake %s is named (%#)', (name, install) => {
  install();
  expect(requireRealTimers).toThrow(name);
});

test.each<[string, () => unknown]>([
  ['a spy on setTimeout', () => jest.spyOn(globalThis, 'setTimeout')],
  ['a spy on performance.now', () => jest.spyOn(performance, 'now')],
  ['a fake Date', () => jest.useFakeTimers({ doNotFake: [...allButTicks, 'nextTick', 'queueMicrotask'] })],
  ['a mocked fetch', () => jest.spyOn(globalThis, 'fetch').mockRejectedValue(new Error('offline'))],
])('%s is accepted', (_name, install) => {
  install();
  expect(requireRealTimers).not.toThrow();
});

test('no function starts anything under fake timers', async () => {
  jest.useFakeTimers();
  // A function that went on would reject this node, or the missing file.
  const settings = { mutant: 'no-such-mutant' };
  for (const call of [
    () => startCluster(settings),
    () => runScenario(scenarios.bridge, settings),
    () => runPlan('no-such-plan.yaml', settings),
    () => runConformanceTests(settings),
  ])
    await expect(call()).rejects.toThrow('useRealTimers');
});
