import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repairPrograms } from './repair-programs.ts';

let top: string;
let copy: string;
beforeEach(async () => {
  top = await mkdtemp(join(tmpdir(), 'raft-lab-repair-'));
  copy = join(top, 'copy');
  await mkdir(join(copy, 'bin'), { recursive: true });
});
afterEach(() => rm(top, { recursive: true }));

test('makes scripts and binaries from a Windows zip file runnable', async () => {
  await writeFile(join(copy, 'run'), '\uFEFF#!/usr/bin/env bash\r\nset -e\r\nsh bin/inner.sh\r\n', {
    mode: 0o444,
  });
  await writeFile(join(copy, 'bin/inner.sh'), 'cd bin\r\n./echo "é ok"\r\n');
  await writeFile(join(copy, 'bin/echo'), await readFile('/bin/echo'));
  await repairPrograms(copy);
  expect(execFileSync(join(copy, 'run'), { cwd: copy, encoding: 'utf8' })).toBe('é ok\n');
});

test('leaves data files, the body of non-shell scripts, and symlink targets unchanged', async () => {
  const kept = { 'copy/data.txt': 'a\r\n', 'copy/main.rs': '#![no_std]\r\n', 'outside.sh': '#!/bin/sh\r\n' };
  for (const [name, text] of Object.entries(kept)) await writeFile(join(top, name), text);
  await symlink('../outside.sh', join(copy, 'link.sh'));
  await symlink('..', join(copy, 'up'));
  await writeFile(join(copy, 'node.py'), '#!/usr/bin/env python3\r\npass\r\n');
  await repairPrograms(copy);
  for (const [name, text] of Object.entries(kept)) {
    expect(await readFile(join(top, name), 'utf8')).toBe(text);
    expect((await stat(join(top, name))).mode & 0o111).toBe(0);
  }
  expect(await readFile(join(copy, 'node.py'), 'utf8')).toBe('#!/usr/bin/env python3\npass\r\n');
});
