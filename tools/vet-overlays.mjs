/**
 * Runs `go vet` on the Go code that compiles only together with a course's Raft: the sample solutions, and the files that the
 * lab adds to them. Called by `tools/lint.sh`.
 */
import { spawnSync } from 'node:child_process';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readCourseFolder } from '../lab/teach/raftgo/course-folder.ts';
import { writeService } from '../examples/mit/services/write-service.ts';
import { serviceOn } from '../lab/teach/raftgo/service-folder.ts';
import { wasmSettings } from '../lab/teach/raftgo/wasm-overlay.ts';
import { writeBridgeInto } from '../lab/teach/raftgo/write-bridge.ts';

const copyOf = (sample) => (copy) =>
  cp(join(import.meta.dirname, '..', sample), copy, {
    recursive: true,
    filter: (path) => !path.endsWith('/services'),
  });
const service = (lab) => ({
  sample: lab,
  write: (copy) => writeService(copy, lab),
  options: { target: 'wasm', select: serviceOn },
});

const samples = [
  { sample: 'examples/mit', write: copyOf('examples/mit'), raftFolder: '.' },
  { sample: 'examples/tinykv', write: copyOf('examples/tinykv'), raftFolder: 'raft' },
  { ...service('kvraft'), raftFolder: 'src/raft' },
  { ...service('kvraft1'), raftFolder: 'src/raft1' },
];

for (const { sample, write, raftFolder, options } of samples) {
  const copy = await mkdtemp(join(tmpdir(), 'raft-lab-vet-'));
  try {
    await write(copy);
    const { root } = await readCourseFolder(join(copy, raftFolder), copy);
    await writeBridgeInto(copy, raftFolder, options);
    const env = { ...process.env, ...(options && wasmSettings) };
    const { status } = spawnSync('go', ['vet', '-trimpath', './...'], { cwd: root, env, stdio: 'inherit' });
    if (status !== 0) {
      process.stderr.write(`go vet failed on ${sample} with the files of lab/teach/raftgo/bridge.\n`);
      process.exitCode = 1;
    }
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}
