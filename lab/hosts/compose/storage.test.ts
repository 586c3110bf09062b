import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import type { ComposeChoices } from '../../cluster/node-spec.ts';
import { dataVolumesOf, requireSeparateCopies, volumeMountsOf } from './data-volumes.ts';
import { modelSchema } from './model.ts';
import { projectOf } from './read-compose.ts';
import { mountsOf, requireKeptFiles } from './storage.ts';

/** Describes the storage of the first of two nodes. In `mounts`, `#` is a node's number. */
async function storageOf(mounts: string, files: string[], choices: ComposeChoices, imageVolumes?: string[]) {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-data-'));
  for (const path of files.map((file) => join(folder.path, file))) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, 'x');
  }
  const service = (number: string) => ({
    image: 'kv',
    command: [
      '--config=/kv/a.json',
      '--file',
      '/kv/values.json',
      '/kv/peers.txt',
      '--cluster',
      '/kv/raft.db',
    ],
    environment: { KV_MEMBERS: '/kv/b' },
    volumes: mounts.split(' ').map((mount) => {
      const [source = '', target] = mount.replaceAll('#', number).split(':');
      return source.startsWith('.')
        ? { type: 'bind', source: join(folder.path, source), target }
        : { type: 'volume', source, target };
    }),
  });
  const model = modelSchema.parse({ name: 'project', services: { kv1: service('1'), kv2: service('2') } });
  const project = projectOf(join(folder.path, 'compose.yaml'), model, choices);
  requireKeptFiles(project);
  const nodes = await Promise.all(
    project.nodes.map(async (node) => ({ ...node, mounts: await mountsOf(project, node, imageVolumes) })),
  );
  requireSeparateCopies(nodes);
  const copied = nodes.flatMap(volumeMountsOf)[0]?.volume.copied;
  return {
    copied: copied === 'all' ? copied : copied?.map((path) => relative(folder.path, path)).join(),
    data: nodes.map((node) => dataVolumesOf(node, nodes, project.dataFolders).map(({ target }) => target))[0],
  };
}

test.each<[string, string[], string, ComposeChoices?]>([
  ['./node1:/consul/data', ['node1/old'], ''],
  ['./raftdata1:/app/n1', ['raftdata1/old'], ''],
  ['./a:/var/lib/kv', ['a/old', 'a/state.yaml', 'a/kv.conf'], 'a/kv.conf'],
  ['./node1:/app/node1', ['node1/old', 'node1/config/peers.json'], 'node1/config/peers.json'],
  ['./node1:/etc/kv', ['node1/peers.json', 'node1/state.json'], 'node1/peers.json'],
  ['./node1:/kv', ['node1/a.json', 'node1/values.json', 'node1/raft.db'], 'node1/a.json'],
  ['./node1:/kv', ['node1/b', 'node1/peers.json'], 'node1/b'],
  ['./node1:/kv', ['node1/peers.txt'], 'node1/peers.txt'],
  ['./data/config:/etc/kv', ['data/config/peers'], 'all'],
  ['./src:/app', ['src/kv'], 'all'],
  ['.:/data', ['kv'], 'all'],
  ['./raft-db:/app', ['raft-db/lib/state.rb'], 'all'],
  ['.:/app ./data/n#:/data', ['kv.py', 'data/n1/kv.wal'], 'all'],
  ['.:/app', ['kv.py', 'run/kv.wal'], 'all', { dataFolders: ['/app/run'] }],
  ['./a:/srv', ['a/old'], '', { dataFolders: ['/srv'] }],
  ['./db:/db', ['db/kv.wal'], 'all', { keepFiles: ['/db'] }],
  ['./a:/app', ['a/kv.py', 'a/kv.wal'], 'a/kv.py', { keepFiles: ['/app/kv.py'] }],
])('of the mount %s with %j, the copy has "%s"', async (...[mounts, files, copied, choices = {}]) => {
  expect(await storageOf(mounts, files, choices)).toMatchObject({ copied });
});

test.each<[string, string[], string, ComposeChoices?]>([
  ['.:/app', ['kv.py', 'state_n1.json'], 'keepFiles'],
  ['./storage:/app', ['storage/kv.py', 'storage/data/0001'], 'keepFiles'],
  ['./n#.db:/kv.db', ['n1.db'], 'keepFiles'],
  ['.:/app', ['kv.py'], '/app/typo', { keepFiles: ['/app/typo'] }],
  ['.:/app ./n#.conf:/app/kv.conf', ['n1.conf', 'n2.conf'], ':ro'],
])('asks about the mount %s with %j', async (...[mounts, files, advice, choices = {}]) => {
  await expect(storageOf(mounts, files, choices)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(advice),
  });
});

test.each<[string, string[], ComposeChoices?, string[]?]>([
  ['own#:/data ./wal#:/wal/ shared:/certs', ['/data', '/wal']],
  ['shared:/data', []],
  ['shared:/data', ['/data'], { dataFolders: ['/data/'] }],
  ['logs#:/logs', ['/srv'], { dataFolders: ['/srv'] }],
  ['own#:/data', ['/data', '/image'], {}, ['/data', '/image']],
])('with the mounts %s, a power cut hits %j', async (...[mounts, data, choices = {}, imageVolumes]) => {
  expect(await storageOf(mounts, [], choices, imageVolumes)).toMatchObject({ data });
});
