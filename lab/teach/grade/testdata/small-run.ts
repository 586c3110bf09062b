import { RunBuilder } from '../../../check/testdata/run-builder.ts';
import type { Run } from '../../../check/facts/facts.ts';

/** Builds a two-second run with writes and reads on one key, and injects the given anomalies. */
export function smallRun(
  anomalies: {
    /** A read during the faults returns a value that was overwritten long before. */
    readonly stale?: true;
    /** The last write that was acknowledged during the faults is missing afterwards. */
    readonly lost?: true;
    /** A read just after the heal returns an old value. */
    readonly lagging?: true;
    readonly lagMs?: number;
    /** How many milliseconds per second the processes waited for a CPU. */
    readonly waitMs?: number;
    readonly skipped?: true;
    readonly coverage?: readonly { readonly name: string; readonly atLeast: number }[];
    readonly labFailure?: true;
  } = {},
): Run {
  const run = new RunBuilder({ coverage: [...(anomalies.coverage ?? [])] })
    .phase(0, 'start')
    .allUp(10)
    .phase(50, 'faults');
  for (let ms = 60; ms < 2_200; ms += 40)
    for (const node of ['n1', 'n2', 'n3'])
      run.status(ms, node, {
        role: node === 'n1' ? 'leader' : 'follower',
        term: 1,
        commitIndex: 1,
        appliedIndex: 1,
      });
  for (let ms = 100; ms <= 1_000; ms += 100) {
    run.write(`v${ms}`, { process: 0, from: ms, to: ms + 10 });
    run.read(anomalies.stale && ms === 800 ? 'v200' : `v${ms}`, { process: 1, from: ms + 20, to: ms + 30 });
  }
  const kept = anomalies.lost === true ? 'v900' : 'v1000';
  run.phase(1_200, 'heal').phase(1_210, 'recover');
  if (anomalies.lagging) run.read('v200', { process: 1, node: 'n3', from: 1_211, to: 1_215 });
  run.write('after', { process: 0, key: 'y', from: 1_220, to: 1_230 });
  run.phase(1_300, 'final-reads');
  for (const [at, voter] of ['n1', 'n2', 'n3'].entries()) {
    const from = 1_400 + 100 * at;
    const node = voter === 'n1' ? 'n2' : 'n1';
    run.cutOff(from, [voter]);
    run.read(kept, { process: 2, node, from: from + 10, to: from + 20 });
    run.read('after', { process: 3, key: 'y', node, from: from + 30, to: from + 40 });
    run.cutOff(from + 50, []);
  }
  if (anomalies.lagMs !== undefined) run.lag(900, anomalies.lagMs);
  for (const ms of [1_000, 2_000])
    if (anomalies.waitMs !== undefined)
      run.observe(ms, { f: 'processor-wait', value: { ms: anomalies.waitMs } });
  if (anomalies.skipped === true)
    run.stage(500, 's1', 'skipped', { kind: 'kill', target: 'leader' }, { reason: 'there is no leader' });
  if (anomalies.labFailure === true)
    run.observe(950, { f: 'lab-failure', value: { message: 'the disk is full' } });
  return run
    .observe(1_900, { f: 'usage', value: { peerBytesSent: {}, diskBytes: {} } })
    .phase(2_300, 'stop')
    .build();
}
