import { describe, expect, test } from '@jest/globals';
import { alive } from './alive.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { mentioning } from '../testdata/evidence.ts';

const exit = {
  f: 'exit',
  node: 'n2',
  value: { code: 70, signal: null, output: 'panic\nindex out of range\n' },
};
const failed = (reason: string) => ({
  f: 'start-failed',
  node: 'n2',
  value: { reason, message: 'no response from /status within 10 s', output: 'waiting' },
});

describe('alive', () => {
  test('passes while the lab itself kills and restarts nodes', () => {
    const run = new RunBuilder().allUp(1).life(5, 'n1', 'down', 1).life(9, 'n1', 'up', 2).build();
    expect(alive(run)).toMatchObject({ outcome: 'passed' });
  });

  test('fails a node that exits on its own, with its last output as evidence', () => {
    const result = alive(new RunBuilder().allUp(1).observe(1234, exit).build());
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(result).toHaveProperty('evidence', [
      {
        summary: expect.stringMatching(mentioning('n2', '1.23 s', 70)),
        events: [3],
        signature: expect.stringContaining('exit'),
        details: exit.value.output.trimEnd().split('\n'),
      },
    ]);
  });

  test('fails a node that exceeded a resource limit, and names the limit', () => {
    const limit = 'it kept more than 1024 MiB in RAFT_DATA';
    const ended = { ...exit, value: { code: 137, signal: 'SIGKILL', limit, output: '' } };
    expect(alive(new RunBuilder().allUp(1).observe(1234, ended).build())).toMatchObject({
      outcome: 'failed',
      concern: 'safety',
      evidence: [{ summary: expect.stringMatching(mentioning('1.23 s', limit)) }],
    });
  });

  test('ignores the exit of a node that the lab is stopping', () => {
    const killed = new RunBuilder().allUp(1).life(5, 'n2', 'down', 1).observe(6, exit).build();
    expect(alive(killed)).toMatchObject({ outcome: 'passed' });
    const stopped = new RunBuilder().allUp(1).phase(5, 'stop').observe(6, exit).build();
    expect(alive(stopped)).toMatchObject({ outcome: 'passed' });
  });

  test('fails a node that exits after its restart', () => {
    const run = new RunBuilder()
      .allUp(1)
      .life(5, 'n2', 'down', 1)
      .life(8, 'n2', 'up', 2)
      .observe(9, exit)
      .build();
    expect(alive(run)).toMatchObject({ outcome: 'failed' });
  });

  test('an exit or an invalid status at startup is a safety failure, and a slow start is a liveness failure', () => {
    const outcomeOf = (reason: string) =>
      alive(new RunBuilder().allUp(1).observe(20_000, failed(reason)).build());
    expect(outcomeOf('exited')).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(outcomeOf('bad-status')).toMatchObject({ outcome: 'failed', concern: 'safety' });
    expect(outcomeOf('not-ready')).toMatchObject({ outcome: 'failed', concern: 'liveness' });
  });

  test('a slow start is inconclusive only if the lab stalled during it', () => {
    const at = (lagMs: number) =>
      alive(new RunBuilder().allUp(1).lag(lagMs, 300).observe(20_000, failed('not-ready')).build());
    expect(at(15_000)).toMatchObject({ outcome: 'inconclusive' });
    expect(at(9_000)).toMatchObject({ outcome: 'failed' });
    expect(at(20_301)).toMatchObject({ outcome: 'failed' });
    expect(at(20_299)).toMatchObject({ outcome: 'inconclusive' });
  });

  test('a slow start is inconclusive if the history shows less than the full time limit', () => {
    const run = new RunBuilder().allUp(1).life(15_000, 'n2', 'down', 1).observe(20_000, failed('not-ready'));
    expect(alive(run.build())).toMatchObject({ outcome: 'inconclusive' });
  });
});

test.each([
  { f: 'start-failed', value: { reason: 'not-ready', message: 'n1 was not ready.', output: '' } },
  { f: 'exit', value: { code: null, signal: 'SIGKILL', limit: 'it used too much memory', output: '' } },
] as const)('a limit of the contract does not fail a store with an adapter ($f)', (event) => {
  const history = [
    { index: 0, time: 70e9, process: 'observer', type: 'info', node: 'n1', ...event } as const,
  ];
  const facts = { ...new RunBuilder().build(), history };
  expect(alive(facts)).toMatchObject({ outcome: 'failed' });
  expect(alive({ ...facts, progressWithinMs: 60_000 })).toMatchObject({ outcome: 'inconclusive' });
});
