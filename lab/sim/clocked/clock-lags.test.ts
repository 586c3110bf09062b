import { expect, test } from '@jest/globals';
import { ClockLags } from './clock-lags.ts';

test('a clock lags by what it has lost against any other, and an earlier lead makes up for none of it', () => {
  const nodes = [0, 0, 0].map((ms) => ({ ms, clock: { nowNs: (): number => 0 } }));
  for (const node of nodes) node.clock.nowNs = () => node.ms * 1e6;
  const lags = new ClockLags(nodes);
  const lagsAfter = (at: number, ms: number): number[] => {
    for (const node of nodes.slice(at, at + 1)) node.ms += ms;
    return nodes.map((node) => lags.lagMs(node));
  };
  expect(lagsAfter(0, 1_000)).toEqual([0, 1_000, 1_000]);
  expect(lagsAfter(1, 400)).toEqual([400, 600, 1_000]);
  expect(lagsAfter(2, 300)).toEqual([400, 600, 700]);
  expect(lagsAfter(0, 350)).toEqual([50, 950, 1_050]);
});
