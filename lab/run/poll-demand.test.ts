import { expect, test } from '@jest/globals';
import type { HistoryEvent } from '../formats/history/history.ts';
import { PollDemand } from './poll-demand.ts';

const polled = (demand: PollDemand): string => ['n1', 'n2'].filter((node) => demand.takeTurn(node)).join();

function afterFirstPoll(): PollDemand {
  const demand = new PollDemand();
  expect(polled(demand)).toBe('n1,n2');
  return demand;
}

test('a status that nothing waits for is polled in every fourth interval', () => {
  const demand = afterFirstPoll();
  demand.onRead('n1');
  expect(Array.from({ length: 4 }, () => polled(demand))).toEqual(['', '', '', 'n1,n2']);
});

test.each([
  [false, 'n2'],
  [true, ''],
])('a condition that is %s has "%s" polled', (isMet, nodes) => {
  const demand = afterFirstPoll();
  const result = demand.evaluate(() => {
    demand.onRead('n2');
    return isMet;
  });
  expect([result, polled(demand), polled(demand)]).toEqual([isMet, nodes, '']);
});

test('a fault has all nodes polled once, and a progress check until it ends', () => {
  const demand = afterFirstPoll();
  const after = (process: string, f: string, stage: string): string[] => {
    demand.see({ process, f, value: { stage } } as HistoryEvent);
    return [polled(demand), polled(demand)];
  };
  expect(after('nemesis', 'kill', 'begins')).toEqual(['n1,n2', '']);
  expect(after('observer', 'progress-check', 'begins')).toEqual(['n1,n2', 'n1,n2']);
  expect(after('observer', 'progress-check', 'ends')).toEqual(['', '']);
});
