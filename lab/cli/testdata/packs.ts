import { join, resolve } from 'node:path';
import { succeed } from './user-shell.ts';

const root = resolve(import.meta.dirname, '../../..');

/** Runs `make pack` once for all test files of a Jest run, and returns the folder of the tarballs. */
export function sharedPacks(): string {
  const script =
    'test "$(cat .cache/packs/run 2>&1)" = "$RUN" || { make --silent pack && echo "$RUN" > .cache/packs/run; }';
  const env = { RUN: process.env.RAFT_LAB_TEST_RUN };
  succeed(`mkdir -p .cache && flock .cache/packs.lock sh -c '${script}'`, { cwd: root, env });
  return join(root, '.cache/packs');
}
