/** The process cluster as it runs on macOS. This file also runs there, so it must not read /proc itself. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { withVariables } from '../../support/testing/with-variables.ts';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { testWith } from '../../support/testing/test-with.ts';
import { adapterFor } from '../../adapters/load-adapter.ts';
import { EchoClient } from '../testdata/echo-client.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { optionsOf } from '../testdata/options.ts';
import { echoCommand, singleNode } from '../testdata/single-node.ts';
import { processIds } from '../../os/proc.ts';
import { createProcessCluster } from './process-cluster.ts';
import { listWithPs } from '../../os/ps.ts';
import { runDirectoryOf } from '../../os/run-directory.ts';
import { createTopology, portsNeeded } from './topology.ts';

let variables: Disposable;
beforeAll(() => void (variables = withVariables({ RAFT_LAB_LINUX: 'off' })));
afterAll(() => variables[Symbol.dispose]());

/** A wrapper that stays the node's parent, and has a second child. */
const wrapped = ['sh', '-c', `sleep 120 & echo $$ > group; ${echoCommand}; exit $?`] as const;

async function groupSize(directory: string): Promise<number> {
  const group = Number(await readFile(join(directory, 'group'), 'utf8'));
  return (await listWithPs()).filter(({ processGroup }) => processGroup === group).length;
}

async function processesOfRun(runId: string): Promise<number> {
  const marks = [` RAFT_DATA=${runDirectoryOf(runId)}/`, ` RAFT_LAB_RUN=${runId} `];
  return (await listWithPs()).filter(({ words }) => marks.some((mark) => words.includes(mark))).length;
}

test('/proc is not used', () => {
  expect(processIds()).toEqual([]);
});

test('every link has its own port on 127.0.0.1', () => {
  const topology = createTopology(['n1', 'n2', 'n3', 'n4'], { host: '127.0.0.1', first: 20_000 });
  const { proxyAddress, peerAddresses, clientAddresses, proxies } = topology;
  const links = proxies.map(({ listen }) => listen);
  expect([proxyAddress, ...peerAddresses.values(), ...clientAddresses.values(), ...links]).toEqual(
    Array.from({ length: portsNeeded(4) }, (_, index) => `127.0.0.1:${20_000 + index}`),
  );
});

test('a node is paused, resumed, ended and restarted together with its process group', async () => {
  await using node = await singleNode(wrapped);
  const { cluster, directory, exits } = node;
  const echo = new EchoClient(cluster);
  for (const end of ['kill', 'stop', 'quit'] as const) {
    await cluster.start('n1');
    expect(await groupSize(directory)).toBe(3);
    await cluster.pause('n1');
    await expect(echo.increment('n1', 'observer', 100)).rejects.toMatchObject({ code: 'timeout' });
    await cluster.resume('n1');
    await echo.environment('n1');
    await cluster[end]?.('n1');
    expect({ end, left: await groupSize(directory) }).toEqual({ end, left: 0 });
  }
  await cluster.start('n1');
  expect(exits).toEqual([]);
  await echo.exit('n1');
  await eventually(() => expect(exits).toMatchObject([{ code: 3 }]));
  expect(await groupSize(directory)).toBe(0);
});

test('a node in the background outlives its command, and its exit is reported', async () => {
  await using node = await singleNode(['sh', '-c', `${echoCommand} &`]);
  await node.cluster.start('n1');
  expect(node.exits).toEqual([]);
  await new EchoClient(node.cluster).exit('n1');
  await eventually(() => expect(node.exits).toHaveLength(1));
});

testWith('lsof')(
  'a node that leaves its process group is rejected, and removed with the cluster',
  async () => {
    const runId = `escaped-${process.pid}`;
    {
      // macOS has no setsid program.
      const detach = `child_process.spawn('sh', ['-c', process.argv[1]], { detached: true, stdio: 'ignore' })`;
      await using node = await singleNode(
        [process.execPath, '-e', detach, `exec ${echoCommand}`],
        {},
        { runId },
      );
      await expect(node.cluster.start('n1')).rejects.toMatchObject({ name: 'LabError', code: 'environment' });
      expect(await processesOfRun(runId)).toBe(1);
    }
    expect(await processesOfRun(runId)).toBe(0);
  },
);

test('disk faults are skipped with the reason', async () => {
  await using node = await singleNode(wrapped, {}, { powerCuts: true });
  expect(node.cluster.diskFaultsSkipped?.reason).toContain('need Linux');
});

test('an adapter is refused', async () => {
  const options = { ...optionsOf('n1'), runId: 'refused', logDirectory: tmpdir() };
  const source = { kind: 'command', argv: wrapped } as const;
  await expect(
    createProcessCluster({ ...options, source, adapter: await adapterFor('etcd') }),
  ).rejects.toMatchObject({ code: 'environment' });
});

test('kill -9 of the lab leaves nothing behind, not even a paused node', async () => {
  await using logs = await mkdtempDisposable(join(tmpdir(), 'raft-lab-logs-'));
  const runId = `killed-without-linux-${process.pid}`;
  const script = join(import.meta.dirname, '../testdata/lab-to-kill.ts');
  const lab = spawn(process.execPath, [script, runId, logs.path, 'no-daemon'], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  try {
    await once(lab.stdout, 'data');
    // Two nodes and the proxy.
    expect(await processesOfRun(runId)).toBe(3);
  } finally {
    lab.kill('SIGKILL');
  }
  await eventually(async () =>
    expect([await processesOfRun(runId), existsSync(runDirectoryOf(runId))]).toEqual([0, false]),
  );
});
