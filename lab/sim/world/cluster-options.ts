import type { RunSettings } from '../../run/run.ts';

/** A simulated cluster exists before its run, and ignores these options. */
export const simClusterOptions: RunSettings['clusterOptions'] = {
  runId: 'sim',
  source: { kind: 'command', argv: ['sim'] },
  logDirectory: '',
  env: {},
  readyTimeoutMs: 10_000,
};
