import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import type { LoadMeter } from '../../../os/machine-load.ts';
import { testLimits } from '../../raftgo/go-test/test-limits.ts';
import { confirmFailure, confirmInRealTime } from './confirm-failure.ts';
import type { TestPrograms } from './test-programs.ts';

const hang = 'panic: test timed out\nexit 2\n';
const late = 'test took longer than 120 seconds\nexit 1\n';
const passed = '\u0016--- PASS: Test (0.00s)\nPASS\n\nexit 0\n';

const meterWith = (cpuWaitMs: number): LoadMeter => ({
  lap: () => ({ ms: 10_000, cpuWaitMs, stalledMs: 0 }),
  [Symbol.dispose]: () => undefined,
});

test.each([
  ['counts on an idle machine', 0, [hang], 'failed', ['2m']],
  ['counts on a busy one if it outlasts the longest limit', 9_000, [hang, hang], 'failed', ['2m', '6m']],
  ['has no result if the test was only slow there', 9_000, [hang, late], 'inconclusive', ['2m', '6m']],
])('a hang %s', async (_, cpuWaitMs, outputs, outcome, expected) => {
  const timeouts: (string | undefined)[] = [];
  const sandbox = (line: string) => {
    timeouts.push(/timeout=(\w+)/.exec(line)?.[1]);
    return Promise.resolve({ problem: undefined, output: outputs[timeouts.length - 1] });
  };
  const program = { suite: { course: { root: '/course' } }, folder: tmpdir(), clock: 'real' };
  const programs = { real: () => Promise.resolve(program), runOptions: { sandbox, limits: testLimits } };
  const startMeter = (): LoadMeter => meterWith(cpuWaitMs);
  const judged = await confirmInRealTime(
    { test: 'Test', outcome: 'failed', kind: 'hang', reason: 'it hangs', seeds: [1] },
    { programs: programs as unknown as TestPrograms, signal: new AbortController().signal, startMeter },
  );
  expect([judged.outcome, timeouts]).toEqual([outcome, expected]);
});

test.each([
  ["a Raft's failure gets one repetition", false, 'inconclusive', 1],
  ["a service's failure gets three repetitions", true, 'failed', 3],
])('in real time, %s in which to recur', async (_, isLaterLab, outcome, expected) => {
  const outputs = [passed, passed, late];
  let runs = 0;
  const sandbox = () => Promise.resolve({ problem: undefined, output: outputs[runs++] });
  const program = { suite: { course: { root: '/course' }, isLaterLab }, folder: tmpdir(), clock: 'real' };
  const programs = { real: () => Promise.resolve(program), runOptions: { sandbox } };
  const control = {
    programs,
    program,
    stalls: false,
    signal: new AbortController().signal,
    startMeter: () => meterWith(0),
  };
  const judged = await confirmFailure(
    { test: 'Test', outcome: 'failed', reason: 'it is late', seeds: [1] },
    control as unknown as Parameters<typeof confirmFailure>[1],
  );
  expect([judged.outcome, runs]).toEqual([outcome, expected]);
});
