import { expect, test } from '@jest/globals';
import { RerunPolicy, type RunPhase } from './rerun-policy.ts';

type Writes = Partial<Record<RunPhase, (files: Map<string, string>, run: number) => unknown>>;
const runsMax = 20;

/** Counts the runs until one is not restarted. */
function runsWith(writes: Writes): number {
  const files = new Map(['raft.go', 'kv.pb.go', 'kv.proto', 'out.txt'].map((name) => [name, 'old']));
  const policy = new RerunPolicy();
  for (let run = 1; run < runsMax; run += 1) {
    policy.startRun(files);
    const isRestarted = (['building', 'built', 'testing', 'ended', 'idle'] as const).some((phase) => {
      writes[phase]?.(files, run);
      return policy.needsRerun(files, phase);
    });
    if (!isRestarted) return run;
  }
  return runsMax;
}

const write =
  (name: string, runs = runsMax) =>
  (files: Map<string, string>, run: number) =>
    run <= runs && files.set(name, `${files.get(name)}+`);

test.each<[string, number, Writes]>([
  [
    'a build regenerates the same source',
    1,
    { building: (files) => files.delete('kv.pb.go'), built: (files) => files.set('kv.pb.go', 'old') },
  ],
  ['a build creates a lock file', 1, { building: write('Cargo.lock') }],
  ['a build stamps a source', 2, { building: write('kv.pb.go') }],
  ['a build creates sources with new names', 2, { building: (files, run) => files.set(`${run}.go`, '') }],
  ['a node creates a file', 1, { testing: write('n1.state') }],
  ['the output goes to a file', 2, { testing: write('out.txt'), ended: write('out.txt') }],
  ['the user saves during a build', 2, { building: write('kv.proto', 1) }],
  [
    'the user saves another file during each of three builds',
    4,
    { building: (files, run) => files.set(['kv.proto', 'raft.go'][run - 1] ?? 'out.txt', 'new') },
  ],
  ['the user saves during nine runs', 10, { testing: write('raft.go', 9) }],
  ['the user saves after nine runs', 10, { idle: write('kv.proto', 9) }],
])('if %s, there are %d runs', (_, runs, writes) => {
  expect(runsWith(writes)).toBe(runs);
});
