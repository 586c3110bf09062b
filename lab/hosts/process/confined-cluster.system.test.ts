/** Runs the nodes of a submission in the sandbox. Faults must work as they do outside, and nodes must share nothing. */
import { once } from 'node:events';
import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Cluster, ClusterOptions, NodeExit } from '../../cluster/cluster.ts';
import { giveToSandboxUser, isRoot } from '../../os/sandbox-user.ts';
import { EchoClient } from '../testdata/echo-client.ts';
import { leftoversOf } from '../testdata/leftovers.ts';
import { optionsOf } from '../testdata/options.ts';
import { testDisks } from '../testing/disks.conformance.ts';
import { testLinks } from '../testing/links.conformance.ts';
import { createProcessCluster } from './process-cluster.ts';

let top: string;
let copy: string;
let clusters = 0;

beforeAll(async () => {
  top = await mkdtemp(join(tmpdir(), 'raft-lab-confined-'));
  copy = join(top, 'copy');
  await chmod(top, 0o711);
  await mkdir(copy);
  await copyFile(join(import.meta.dirname, '../testdata/echo-node.mjs'), join(copy, 'echo.mjs'));
  if (isRoot()) await giveToSandboxUser(copy);
});
afterAll(() => rm(top, { recursive: true }));

/** @param before a shell command that each node runs first */
async function started(before: string, changes: Partial<ClusterOptions> = {}) {
  const runId = `confined-${++clusters}-${process.pid}`;
  const logDirectory = join(top, runId);
  await mkdir(logDirectory);
  const cluster = await createProcessCluster({
    runId,
    source: {
      kind: 'command',
      argv: ['bash', '-c', `${before}; exec node echo.mjs`],
      directory: copy,
      isUntrusted: true,
    },
    ...optionsOf('n1', 'n2', 'n3'),
    logDirectory,
    ...changes,
  });
  for (const node of ['n1', 'n2', 'n3']) await cluster.start(node);
  return { cluster, runId, logOf: (node: string) => readFile(join(logDirectory, `${node}.log`), 'utf8') };
}

describe.each([
  ['with the usual disks', {}],
  ['with the recorder', { prefersLoopDisks: false }],
])('a confined cluster %s', (name, disks) => {
  let cluster: Cluster;
  let echo: EchoClient;
  const exits: NodeExit[] = [];
  beforeAll(async () => {
    ({ cluster } = await started(':', { powerCuts: true, diskBytesMax: 8 * 2 ** 20, ...disks }));
    cluster.onExit((exit) => exits.push(exit));
    echo = new EchoClient(cluster);
  });
  afterAll(async () => await cluster[Symbol.asyncDispose]());

  const fixture = () => ({ cluster, echo, exits });
  testDisks(fixture, true);
  if (name.includes('usual')) testLinks(fixture);
});

test('a node that listens only at localhost works, as it does for its author', async () => {
  const { cluster } = await started(
    'export RAFT_LISTEN_PEER=127.0.0.1:${RAFT_LISTEN_PEER##*:} RAFT_LISTEN_CLIENT=127.0.0.1:${RAFT_LISTEN_CLIENT##*:}',
  );
  await using _ = cluster;
  const echo = new EchoClient(cluster);
  await Promise.all([echo.receivesFrom('n1', 'n3'), echo.receivesFrom('n3', 'n1')]);
  expect(await echo.environment('n2')).toMatchObject({ RAFT_LISTEN_PEER: expect.stringMatching(/^127\./) });
});

test('nodes share no file, reach no server of this machine, and leave no process behind', async () => {
  await using server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const places = '. /tmp /dev/shm "$RAFT_DATA/../.."';
  const { cluster, runId, logOf } = await started(
    `for place in ${places}; do touch "$place/of-$RAFT_ID"; echo "$place"/of-*; done
    (: </dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}); setsid sleep 600 & :`,
  );
  await cluster[Symbol.asyncDispose]();
  const log = await logOf('n3');
  expect(log.match(/of-n\d/g)).toEqual(['of-n3', 'of-n3', 'of-n3', 'of-n3']);
  expect(log).toContain('Connection refused');
  expect(await readdir(copy)).toEqual(['echo.mjs']);
  expect(leftoversOf(runId)).toEqual([]);
});
