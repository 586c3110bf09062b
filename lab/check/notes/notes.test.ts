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
  /** The latency of each response. While the leader is paused, `pausedLatencyMs` applies instead. */
  readonly latencyMs: number;
  readonly pausedLatencyMs?: number;
  /** The times at which a new leader is observed. */
  readonly elections?: readonly number[];
  readonly lags?: readonly number[];
}

/** Builds a 20-second run with four clients, in which the leader is paused from 8 s to 12 s. */
function runOf({ latencyMs, pausedLatencyMs = latencyMs, elections = [], lags = [] }: Shape): Facts {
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
      const isPaused = from > 7_900 && from < 12_100;
      const to = from + (isPaused ? pausedLatencyMs : latencyMs);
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

test('a run at the planned rate, with elections only after faults, gets no note', () => {
  expect(notesOn(runOf({ latencyMs: 8, pausedLatencyMs: 900, elections: [8_300, 12_400] }))).toEqual([]);
});

test('slow responses get a note that measures only fault-free intervals', () => {
  const [note, ...others] = notesOn(runOf({ latencyMs: 140, pausedLatencyMs: 10 }));
  expect(others).toEqual([]);
  expect(note).toMatch(mentioning(32, 400, '140 ms'));
  expect(note).not.toContain('Nagle');
});

test('a latency of about 40 ms suggests TCP_NODELAY', () => {
  expect(notesOn(runOf({ latencyMs: 43 }))).toEqual([expect.stringContaining('TCP_NODELAY')]);
});

test('repeated elections without a fault get a note, unless the lab stalled', () => {
  const elections = [4_000, 5_000, 16_000, 17_000];
  expect(notesOn(runOf({ latencyMs: 8, elections }))).toEqual([
    expect.stringMatching(mentioning('4 s', '5 s', '16 s')),
  ]);
  expect(notesOn(runOf({ latencyMs: 8, elections: [4_000] }))).toEqual([]);
  expect(notesOn(runOf({ latencyMs: 8, elections, lags: [4_000, 5_000, 16_000] }))).toEqual([]);
});

test('notes do not change the verdict', () => {
  const withNotes = runOf({ latencyMs: 43, elections: [4_000, 5_000] });
  expect(notesOn(withNotes)).toHaveLength(2);
  const { verdict, exitCode } = judge(runOf({ latencyMs: 8 }));
  expect(judge(withNotes)).toMatchObject({ verdict, exitCode });
});

test('a stalled node gets a note with the source line where it is blocked, and the verdict is unchanged', () => {
  const run = runOf({ latencyMs: 8 });
  const log = `${stacksMark}\ngoroutine 7 gp=0x1 m=nil [chan send]:\nraft.apply()\n\t/home/ann/raft/raft.go:147 +0x1\n`;
  const stalled = { ...run, logs: new Map([['n2', log]]) };
  expect(notesOn(stalled)).toEqual([
    expect.stringMatching(mentioning('n2', '1 goroutine', '[chan send]', 'raft/raft.go:147')),
  ]);
  expect(judge(stalled).properties).toEqual(judge(run).properties);
});

test('a run that was aborted immediately gets no note', () => {
  expect(notesOn(new RunBuilder().build())).toEqual([]);
  expect(notesOn(new RunBuilder().phase(0, 'start').allUp(100).phase(500, 'faults').build())).toEqual([]);
});

test('low throughput names the machine only if that was overloaded', () => {
  const lags = Array.from({ length: 40 }, (_, at) => 500 * (at + 1));
  const notes = [[], lags].map((each) => notesOn(runOf({ latencyMs: 100, lags: each })));
  expect(notes).toEqual([[expect.not.stringContaining('machine')], [expect.stringContaining('machine')]]);
});
