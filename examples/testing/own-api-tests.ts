/** Shared by `own-api.system.test.ts` and `own-api.soak.test.ts`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { goSettings } from '../../lab/raftgo/go-tool.ts';

export const root = resolve(import.meta.dirname, '../..');
export const ownApi = join(root, 'examples/own-api');
export const store = mkdtempSync(join(tmpdir(), 'raft-lab-systems-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));
export const attemptsMax = 3;

/** Uses the settings of the lab's own builds, so that Go does not compile its standard library again. */
export function build(source: string, program: string): void {
  const env = { ...process.env, ...goSettings };
  const built = spawnSync('go', ['build', '-C', source, '-trimpath', '-o', program, '.'], {
    env,
    encoding: 'utf8',
  });
  expect(built).toMatchObject({ status: 0 });
}

export interface StoredResult {
  readonly name: string;
  readonly rule: string;
  readonly outcome: string;
  readonly seen?: string;
  readonly isAdvice?: boolean;
  readonly wasBusy?: boolean;
}
