import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ownFiles } from './own-files.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'raft-lab-own-files-'));
});
afterEach(() => rmSync(root, { recursive: true }));

function write(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
}

function track(...paths: string[]): void {
  write(...paths);
  for (const words of [['init'], ['add', ...paths]]) execFileSync('git', words, { cwd: root, stdio: 'pipe' });
}

test('a clone has the tracked files that still exist', () => {
  track('README.md', 'starter/raft.py', 'starter/plumbing/日志 [1].py', 'starter/deleted.py');
  write('class/ada/README.md', 'starter/solution.py', 'starter/plumbing/notes.md');
  rmSync(join(root, 'starter/deleted.py'));
  expect(ownFiles(join(root, 'starter'), root)).toEqual(['plumbing/日志 [1].py', 'raft.py']);
  expect(ownFiles(root, root)).toEqual(['README.md', 'starter/plumbing/日志 [1].py', 'starter/raft.py']);
});

test('a copy without .git has all files but the leftovers', () => {
  write(
    'starter/raft.py',
    'starter/store/latest/n1.log',
    'starter/__pycache__/raft.pyc',
    'node_modules/a.js',
  );
  expect(ownFiles(root, root)).toEqual(['starter/raft.py']);
});

test('the built package keeps its bundled packages, also inside a clone', () => {
  track('README.md');
  write('dist/node_modules/checker/dist/index.js', 'dist/starters/go/raft.go', 'dist/starters/go/raft-node');
  expect(ownFiles(join(root, 'dist'), root)).toEqual([
    'node_modules/checker/dist/index.js',
    'starters/go/raft.go',
  ]);
});

test('a clone that git cannot read is an error, and not a copy whose files are all taken', () => {
  write('.git/HEAD', 'class/ada/README.md');
  expect(() => ownFiles(root, root)).toThrow(expect.objectContaining({ code: 'environment' }));
});
