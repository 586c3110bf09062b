import { mkdirSync, mkdtempDisposableSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { watchSources } from './watch-sources.ts';

test('reports saves by rename and in new folders, but not output or the files of editors', async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'raft-lab-watch-'));
  const save = (name: string, text: string): void => {
    const path = join(root.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.tmp`, text);
    renameSync(`${path}.tmp`, path);
  };
  const listener = { onChange: jest.fn(), onError: jest.fn() };
  using _ = watchSources(root.path, join(root.path, 'store'), listener);
  for (const text of ['one', 'two', 'three']) {
    save('src/raft.rs', text);
    await new Promise((resolve) => listener.onChange.mockImplementationOnce(resolve));
  }
  const ignored = ['store/a.js', 'target/a.rs', 'raft-node', 'Cargo.lock', 'bin/A.class', '.#a.py', 'a.py~'];
  for (const name of [...ignored, 'src/raft.rs']) save(name, 'three');
  await sleep(300);
  expect(listener.onChange).toHaveBeenCalledTimes(3);
  expect(listener.onError).not.toHaveBeenCalled();
});
