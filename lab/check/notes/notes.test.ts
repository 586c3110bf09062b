import { expect, test } from '@jest/globals';
import { stacksMark } from '../../formats/history/stacks.ts';
import type { Facts } from '../facts/facts.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { judge } from '../verdict.ts';
import { notesOn } from './notes.ts';
import { mentioning } from '../testdata/evidence.ts';

const workload = { name: 'registers', rate: 400, concurrency: 4, keys: 2, retries: true } as const;
const pause = { kind: 'pause', target: 'leader' } as const;

interface Shape {
  /** How long each answer takes, and how long while a leader is paused. */
  readonly answerMs: number;
  readonly disturbedMs?: number;
  /** When another node is seen to lead. */
  readonly elections?: readonly number[];
  readonly lags?: readonly number[];
}

/** Twenty seconds with four clients, and a pause of the leader from 8 s to 12 s. */
function runOf({ answerMs, disturbedMs = answerMs, elections = [], lags = [] }: Shape): Facts {
  const run = new RunBuilder({ durationMs: 20_000, workload })
    .phase(0, 'start')
    .allUp(100)
    .phase(500, 'faults')
    .step(8_000, 12_000, 'p', pause, { nodes: ['n1'] })
    .phase(20_500, 'heal')
    .phase(20_600, 'recover')
    .phase(21_000, 'stop');
  for (let process = 0; process < workload.concurrency; process += 1) {
    for (let from = 510 + process; from < 20_400;) {
      const isDisturbed = from > 7_900 && from < 12_100;
      const to = from + (isDisturbed ? disturbedMs : answerMs);
      run.read(null, { process, from, to });
      from = to + 1;
    }
  }
  for (let ms = 550; ms < 21_000; ms += 50) {
    const term = 1 + elections.filter((at) => at <= ms).length;
    run.status(ms, `n${1 + (term % 3)}`, { role: 'leader', term });
  }
  for (const ms of lags) run.lag(ms, 300);
  return run.build();
}

test('a run at its rate, with elections only after faults, has no remark', () => {
  expect(notesOn(runOf({ answerMs: 8, disturbedMs: 900, elections: [8_300, 12_400] }))).toEqual([]);
});

test('slow answers are remarked upon, and faults do not count', () => {
  const [remark, ...others] = notesOn(runOf({ answerMs: 140, disturbedMs: 10 }));
  expect(others).toEqual([]);
  expect(remark).toMatch(mentioning(32, 400, '140 ms'));
  expect(remark).not.toContain('Nagle');
});

test('about 40 ms an answer has a likely cause', () => {
  expect(notesOn(runOf({ answerMs: 43 }))).toEqual([expect.stringContaining('TCP_NODELAY')]);
});

test('elections without a fault are remarked upon, unless the machine stood still', () => {
  const elections = [4_000, 5_000, 16_000, 17_000];
  expect(notesOn(runOf({ answerMs: 8, elections }))).toEqual([
    expect.stringMatching(mentioning('4 s', '5 s', '16 s')),
  ]);
  expect(notesOn(runOf({ answerMs: 8, elections: [4_000] }))).toEqual([]);
  expect(notesOn(runOf({ answerMs: 8, elections, lags: [4_000, 5_000, 16_000] }))).toEqual([]);
});

test('a remark changes no verdict', () => {
  const remarkable = runOf({ answerMs: 43, elections: [4_000, 5_000] });
  expect(notesOn(remarkable)).toHaveLength(2);
  const { verdict, exitCode } = judge(runOf({ answerMs: 8 }));
  expect(judge(remarkable)).toMatchObject({ verdict, exitCode });
});

test('a node that stood still is remarked upon, with the line at which it waits, and changes no verdict', () => {
  const run = runOf({ answerMs: 8 });
  const log = `${stacksMark}\ngoroutine 7 gp=0x1 m=nil [chan send]:\nraft.apply()\n\t/home/ann/raft/raft.go:147 +0x1\n`;
  const still = { ...run, logs: new Map([['n2', log]]) };
  expect(notesOn(still)).toEqual([
    expect.stringMatching(mentioning('n2', '1 goroutine', '[chan send]', 'raft/raft.go:147')),
  ]);
  expect(judge(still).properties).toEqual(judge(run).properties);
});

test('a run that was broken off at once has no remark', () => {
  expect(notesOn(new RunBuilder().build())).toEqual([]);
  expect(notesOn(new RunBuilder().phase(0, 'start').allUp(100).phase(500, 'faults').build())).toEqual([]);
});
