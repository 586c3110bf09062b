import {
  chmod,
  mkdir,
  mkdtemp,
  mkdtempDisposable,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { copySubmission } from './copy-submission.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';

test('read-only folders of a build are made writable, but link targets are not', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-copy-'));
  try {
    const copy = join(directory, 'copy');
    await mkdir(join(copy, 'modules', 'inner'), { recursive: true });
    await mkdir(join(directory, 'outside'));
    await symlink('../outside', join(copy, 'link'));
    for (const closed of ['copy/modules/inner', 'copy/modules', 'outside'])
      await chmod(join(directory, closed), 0o500);
    await makeFoldersWritable(copy);
    const modeOf = async (path: string) => (await stat(join(directory, path))).mode & 0o777;
    expect(await Promise.all(['copy/modules', 'copy/modules/inner', 'outside'].map(modeOf))).toEqual([
      0o755, 0o755, 0o500,
    ]);
  } finally {
    await rm(directory, { recursive: true });
  }
});

test('CRLF line endings of a script are fixed in the copy, but not in the submission or in link targets', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'raft-lab-copy-'));
  const at = (path: string): string => join(directory.path, path);
  const script = '#!/bin/sh\r\ntrue\r\n';
  for (const folder of ['source', 'outside']) {
    await mkdir(at(folder));
    await writeFile(at(`${folder}/run.sh`), script);
  }
  await symlink(at('outside'), at('source/folder'));
  await symlink(at('outside/run.sh'), at('source/file.sh'));
  await copySubmission(at('source'), at('work/copy'), () => Promise.resolve());
  const texts = ['work/copy', 'source', 'outside'].map((folder) => readFile(at(`${folder}/run.sh`), 'utf8'));
  expect(await Promise.all(texts)).toEqual(['#!/bin/sh\ntrue\n', script, script]);
  expect((await stat(at('work/copy/run.sh'))).mode & 0o100).not.toBe(0);
});
