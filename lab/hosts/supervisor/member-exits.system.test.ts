import { existsSync, rmSync } from 'node:fs';
import { mkdtempDisposable, readFile, rename, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Adapter } from '../../adapters/adapter.ts';
import { createProcessCluster } from '../process/process-cluster.ts';
import { optionsOf } from '../testdata/options.ts';

/** A node waits for a script with its name, and runs it. */
const argv = ['sh', '-c', 'ulimit -c 0; until [ -e "$0" ]; do sleep 0.05; done; . "$0"'] as const;
const voters = ['n1', 'n2'];

test.each([
  ['leaves', 'kill -ABRT $$', 'crash'],
  ['leaves', 'exit 1', 'no-member'],
  ['joins', 'exit 139', 'crash'],
  ['joins', 'exit 1', 'no-member'],
])('a node that %s and runs "%s" is reported as %s', async (change, script, expected) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'member-exits-'));
  const reported = Promise.withResolvers<string>();
  const end = async (node: string): Promise<void> => {
    await writeFile(join(folder.path, 'script'), script);
    await rename(join(folder.path, 'script'), join(folder.path, node));
  };
  const adapter: Adapter = {
    links: 'assigned',
    launch: ({ id }) => ({ arguments: [join(folder.path, id)] }),
    read: () => Promise.resolve(null),
    write: () => Promise.resolve(),
    status: ({ id }) => (voters.includes(id) ? Promise.resolve({}) : Promise.reject(new Error('not ready'))),
    members: {
      add: (_, node) => end(node),
      async remove(_, node) {
        await end(node);
        await reported.promise;
      },
    },
  };
  await using cluster = await createProcessCluster({
    ...optionsOf('n1'),
    nodes: [...voters, 'n3'],
    voters,
    adapter,
    runId: basename(folder.path),
    source: { kind: 'command', argv },
    logDirectory: folder.path,
  });
  cluster.onExit(() => reported.resolve('crash'));
  cluster.onExcusedExit((_, excuse) => reported.resolve(excuse));
  for (const node of cluster.nodes) await cluster.start(node);
  const body = JSON.stringify({ voters: change === 'joins' ? cluster.nodes : ['n1'], learners: [] });
  await Promise.allSettled([
    cluster.endpoint('n1', 'clients').send({ method: 'PUT', path: '/membership', body, timeoutMs: 1_000 }),
  ]);
  expect(await reported.promise).toBe(expected);
});

test('a joiner whose first start fails keeps its data, and the cluster keeps its disk faults', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'member-exits-'));
  /** Like etcd, the joiner exits while it is not yet added. Each later start appends an entry, and shows its log. */
  const script = `
    if [ "$0" = n3 ]; then
      [ -e added ] || { touch added; exit 1; }
      echo entry >>"$1/log"; echo entry >>acknowledged; cp "$1/log" log; touch ready
    fi
    exec sleep 600`;
  const ready = join(folder.path, 'ready');
  const isReady = (id: string): boolean => voters.includes(id) || existsSync(ready);
  let written: string | null = null;
  const adapter: Adapter = {
    links: 'assigned',
    launch({ id, data }) {
      rmSync(ready, { force: true });
      return { arguments: [id, data] };
    },
    read: () => Promise.resolve(written),
    write: (_, _key, value) => Promise.resolve(void (written = value)),
    status: ({ id }) => (isReady(id) ? Promise.resolve({}) : Promise.reject(new Error('not ready'))),
    members: { add: () => Promise.resolve(), remove: () => Promise.resolve() },
  };
  await using cluster = await createProcessCluster({
    ...optionsOf('n1'),
    nodes: [...voters, 'n3'],
    voters,
    adapter,
    runId: basename(folder.path),
    source: { kind: 'command', argv: ['sh', '-c', script], directory: folder.path },
    logDirectory: folder.path,
    powerCuts: true,
    prefersLoopDisks: false,
  });
  for (const node of cluster.nodes) await cluster.start(node);
  const body = JSON.stringify({ voters: cluster.nodes, learners: [] });
  const request = { method: 'PUT', path: '/membership', body, timeoutMs: 30_000 } as const;
  expect(await cluster.endpoint('n1', 'clients').send(request)).toMatchObject({ status: 200 });
  const read = (name: string): Promise<string> => readFile(join(folder.path, name), 'utf8');
  expect(await read('log')).toBe(await read('acknowledged'));
  expect(cluster.recording('n3')).toBeDefined();
});
