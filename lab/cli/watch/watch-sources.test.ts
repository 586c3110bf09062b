import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { sourceScanner } from './watch-sources.ts';

test('finds the content of every text file, but not output or the files of editors', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'raft-lab-watch-'));
  const save = (name: string, text: string): void => {
    mkdirSync(dirname(join(root.path, name)), { recursive: true });
    writeFileSync(join(root.path, name), text);
  };
  const scan = sourceScanner(root.path, join(root.path, 'store'));
  const watched = ['api/kv.thrift', 'build', 'meson.build', 'src/raft.rs'];
  for (const name of [...watched, 'store/a.js', 'target/a.rs', 'n1.log', '.#a.py', 'a.py~'])
    save(name, 'one');
  save('raft-node', 'ELF\0');
  const first = scan();
  expect([...first.keys()].map((path) => relative(root.path, path)).toSorted()).toEqual(watched);
  save('src/raft.rs', 'three');
  expect(scan()).not.toEqual(first);
  save('src/raft.rs', 'one');
  expect(scan()).toEqual(first);
});
