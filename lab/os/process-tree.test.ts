import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import { testOnLinux } from '../support/testing/test-with.ts';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../support/testing/eventually.ts';
import { ProcessTree, type NodeProcesses } from './process-tree.ts';
import { spawnCommand, type SpawnedCommand } from '../hosts/process/spawn-command.ts';

const test = testOnLinux('following a process out of its group');

let directory: string;
const trees: NodeProcesses[] = [];
beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'raft-lab-tree-'))));
afterEach(async () => {
  jest.restoreAllMocks();
  await Promise.all(trees.splice(0).map((tree) => tree.kill()));
  await rm(directory, { recursive: true });
});

async function run(script: string): Promise<SpawnedCommand> {
  await writeFile(join(directory, 'script'), script);
  const spawned = await spawnCommand({
    argv: ['sh', 'script'],
    directory,
    environment: process.env,
  });
  trees.push(spawned.tree);
  return spawned;
}

test('signals reach a process that keeps replacing itself with an orphan in a new session', async () => {
  const { tree } = await run('printf . >> hops; [ ${1:-0} -lt 5000 ] && setsid sh script $((${1:-0} + 1)) &');
  const hops = async () => (await readFile(join(directory, 'hops'))).length;
  const expectNoHops = async (): Promise<number> => {
    const before = await hops();
    await sleep(30);
    expect(await hops()).toBe(before);
    return before;
  };
  await eventually(hops);
  for (let round = 0; round < 5; round++) {
    await tree.pause();
    const paused = await expectNoHops();
    tree.signal('SIGCONT');
    await eventually(async () => expect(await hops()).toBeGreaterThan(paused), 20_000);
  }
  await tree.kill();
  await expectNoHops();
});

test('does not signal a process that has reused the root’s pid', async () => {
  const { root } = await run('exec sleep 120');
  const former = new ProcessTree({ ...root, startTime: root.startTime - 1, tag: root.tag + 1 });
  await former.pause();
  await former.kill();
  expect(new ProcessTree(root).search().find()).toMatchObject([
    { pid: root.pid, state: expect.not.stringMatching('T') },
  ]);
});

test('reports an environment error that names a process that cannot be signalled', async () => {
  const { root, tree } = await run('exec sleep 120');
  jest.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  const error = { code: 'environment', message: expect.stringMatching(`pid ${root.pid}.*sudo`) };
  await expect(tree.pause()).rejects.toMatchObject(error);
  await expect(tree.kill()).rejects.toMatchObject(error);
});
