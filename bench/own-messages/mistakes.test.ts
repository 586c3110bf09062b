import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

const folder = join(import.meta.dirname, 'mistakes');

test.each(readdirSync(folder))('%s applies to its node', (file) => {
  const cwd = join(import.meta.dirname, file.replace(/-.*/, ''));
  const { status } = spawnSync('patch', ['--dry-run', '--fuzz=0', '-p1', '-i', join(folder, file)], { cwd });
  expect(status).toBe(0);
});
