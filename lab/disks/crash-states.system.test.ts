/**
 * Compares the crash model with a real ext4. Each sequence of file operations runs once on a loop disk whose
 * power is then cut, and once under the recorder.
 */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { hasLoopDevices } from '../hosts/testdata/loop-devices.ts';
import { recordedDisk, runRecorded } from '../hosts/testdata/recorded.ts';
import { CrashModel, type CrashState } from './crash-states.ts';
import { LoopDisk, localShell } from './loop-disk.ts';

const program = join(import.meta.dirname, 'testdata/sequences.py');
const folder = await mkdtemp(join(tmpdir(), 'raft-lab-ext4-'));
afterAll(() => rm(folder, { recursive: true, force: true }));

/** A `sync` by any other process of the machine flushes the loop disk too. */
const attemptsMax = 3;

type Files = Record<string, string>;

/** Replaces each run of equal bytes with its length, so that a difference is readable. */
function compress(content: Buffer | undefined): string {
  return JSON.stringify(
    content?.toString('latin1').replaceAll(/(.)\1+/g, (run) => `${run[0]}*${run.length}`),
  );
}

async function leftByExt4(sequence: string): Promise<Files> {
  const top = await mkdtemp(join(folder, 'ext4-'));
  const directory = join(top, 'data');
  await mkdir(directory);
  const disk = new LoopDisk(localShell, directory, join(top, 'image'));
  await disk.mount();
  try {
    await promisify(execFile)('python3', [program, sequence, directory]);
    await disk.losePower();
    const files: Files = {};
    for (const name of await readdir(directory))
      if (name !== 'lost+found') files[name] = compress(await readFile(join(directory, name)));
    return files;
  } finally {
    await disk.remove();
  }
}

/** Returns the state in which the model loses the most, of those that it says ext4 can leave. */
async function worstOfModel(sequence: string): Promise<CrashState | undefined> {
  const directory = await mkdtemp(join(folder, 'recorded-'));
  await using disk = await recordedDisk(directory);
  using _kept = disk.keepOperations();
  await runRecorded(disk, ['python3', program, sequence, directory]);
  const states = new CrashModel(await disk.read()).statesAt(disk.position());
  return states
    .filter(({ isPosixOnly }) => !isPosixOnly)
    .toSorted((a, b) => b.lost.length - a.lost.length)[0];
}

if (!hasLoopDevices())
  process.stderr.write(
    '\nSKIPPED: the crash model was not compared with ext4, since only root can mount one.\n\n',
  );

(hasLoopDevices() ? test : test.skip).each([
  ['rename', ['rename']],
  ['rename_then_overwrite_old_file', ['rename']],
  ['rename_then_overwrite_both_files', ['rename']],
  ['rename_then_append_to_other_file', []],
  ['rename_unflushed_file_then_flush_directory', ['write']],
  ['truncate_then_overwrite_other_file', ['write', 'truncate', 'truncate']],
  ['truncate_then_create_other_file', []],
  ['append_then_create_other_file', ['write']],
  ['msync_one_of_two_pages', ['write']],
  ['msync_other_file', ['write']],
  ['append_then_append_synchronously', ['write']],
])('ext4 and the model lose the same changes in %s: %j', async (sequence, lostKinds) => {
  const worst = await worstOfModel(sequence);
  expect(worst?.lost.map(({ kind }) => kind)).toEqual(lostKinds);
  const files = worst?.directory
    .list()
    .map(({ path }) => [path, compress(worst.directory.read(path))] as const);
  await retryTest(attemptsMax, async () => {
    const [left, expected] = [await leftByExt4(sequence), Object.fromEntries(files ?? [])];
    retryIf(
      JSON.stringify(Object.entries(left).toSorted()) !== JSON.stringify(Object.entries(expected).toSorted()),
      `ext4 left ${JSON.stringify(left)}`,
    );
    expect(left).toEqual(expected);
  });
});
