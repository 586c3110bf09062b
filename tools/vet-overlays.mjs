/**
 * Runs `go vet` on the Go code that compiles only together with a course's Raft: the sample solutions, and the files that the
 * lab adds to them. Called by `tools/lint.sh`.
 */
import { spawnSync } from 'node:child_process';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readCourseFolder } from '../lab/raftgo/course-folder.ts';
import { writeBridgeInto } from '../lab/raftgo/write-bridge.ts';

const samples = [
  { sample: 'examples/mit', raftFolder: '.' },
  { sample: 'examples/tinykv', raftFolder: 'raft' },
];

for (const { sample, raftFolder } of samples) {
  const copy = await mkdtemp(join(tmpdir(), 'raft-lab-vet-'));
  try {
    await cp(join(import.meta.dirname, '..', sample), copy, { recursive: true });
    const { root } = await readCourseFolder(join(copy, raftFolder), copy);
    await writeBridgeInto(copy, raftFolder);
    const { status } = spawnSync('go', ['vet', '-trimpath', './...'], { cwd: root, stdio: 'inherit' });
    if (status !== 0) {
      process.stderr.write(`go vet failed on ${sample} with the files of lab/raftgo/bridge.\n`);
      process.exitCode = 1;
    }
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}
