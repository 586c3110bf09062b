import type { RunnerSettings } from '../../run/run.ts';

/** A simulated cluster exists before its run, and ignores these options. */
export const simClusterOptions: RunnerSettings['clusterOptions'] = {
  runId: 'sim',
  source: { kind: 'command', argv: ['sim'] },
  logDirectory: '',
  env: {},
  readyTimeoutMs: 10_000,
};
