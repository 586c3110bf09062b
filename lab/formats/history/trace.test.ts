import { expect, test } from '@jest/globals';
import { readTrace } from './trace.ts';

function read(...lines: readonly string[]) {
  const problems: string[] = [];
  const events = readTrace(lines.join('\n'), (at, problem) => problems.push(`${at}: ${problem}`));
  return { events: events.map(({ at, timeNs, line }) => [at, timeNs / 1e9, line.raft]), problems };
}

test('extracts trace lines and their times from a log', () => {
  const log = ['    0.250 s  --- life 1 of n1 begins ---', '    1.500 s  {"raft":"leader","term":8}', ''];
  expect(read(...log)).toEqual({ events: [[2, 1.5, 'leader']], problems: [] });
});

test('ignores a line that was truncated because its node exited', () => {
  const cut = '    1.500 s  {"raft":"lead';
  expect(read(cut, '    2.000 s  --- life 2 of n1 begins ---', cut)).toEqual({ events: [], problems: [] });
});

test('reports invalid trace lines', () => {
  const mixed = '    1.500 s  {"raft":"leader","term":8}{"raft":"leader","term":8}';
  const { events, problems } = read(
    mixed,
    '    1.500 s  ',
    '    2.000 s  {"raft":"leader","term":"8"}',
    'ready',
    '    2.000 s  {"raft":"append","index":1,"term":1,"command":"config","voters":["n1"],"outgoing":null}',
  );
  expect(events).toEqual([]);
  expect(problems).toEqual([
    expect.stringMatching(/^1: [^"]*JSON/),
    expect.stringMatching(/^3: "term" .*"8"/),
    expect.stringMatching(/^5: "outgoing" .*null/),
  ]);
});
