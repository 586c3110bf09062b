import { describe, expect, jest, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EchoClient } from '../testdata/echo-client.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { echoCommand, singleNode, type SingleNode } from '../testdata/single-node.ts';
import { livingProcesses } from '../../os/proc.ts';

/** Shell commands that each start a child outside the wrapper script's process group. */
const escapes = [
  'timeout 120 ./child &',
  `bash -mc './child; :' &`,
  'setsid ./child &',
  '(setsid ./child &)',
  '(env -i "$(command -v setsid)" ./child <&- >&- 2>&- &)',
];
const child = '#!/bin/sh\necho $$ >> pids\nexec /bin/sleep 120\n';
const wrapper = `#!/bin/sh\n${escapes.join('\n')}\ntimeout 120 ${echoCommand}\nexit $?\n`;

/** Starts the node, and returns the pids of its children that have left the process group. */
async function start({ cluster, directory }: SingleNode, count = escapes.length): Promise<number[]> {
  await rm(join(directory, 'pids'), { force: true });
  await cluster.start('n1');
  return eventually(async () => {
    const pids = (await readFile(join(directory, 'pids'), 'utf8')).trim().split('\n').map(Number);
    expect(pids).toHaveLength(count);
    return pids;
  });
}

const statesOf = (pids: readonly number[]): string[] =>
  livingProcesses().flatMap(({ pid, state }) => (pids.includes(pid) ? [state] : []));

describe('descendants that leave the process group', () => {
  test('are paused and resumed with their node, and with no other', async () => {
    await using node = await singleNode(['./wrapper'], { wrapper, child });
    await using other = await singleNode(['./wrapper'], { wrapper, child });
    const [pids, others] = await Promise.all([start(node), start(other)]);
    const echo = new EchoClient(node.cluster);
    await node.cluster.pause('n1');
    expect(statesOf(pids)).toEqual(pids.map(() => 'T'));
    expect(statesOf(others)).not.toContain('T');
    await expect(echo.increment('n1', 'observer', 100)).rejects.toMatchObject({ code: 'timeout' });
    await node.cluster.resume('n1');
    expect(statesOf(pids)).not.toContain('T');
    await echo.environment('n1');
    await node.cluster.kill('n1');
    expect(statesOf(others)).toHaveLength(others.length);
    expect([...node.exits, ...other.exits]).toEqual([]);
  });

  test('exit with their node, however it is terminated', async () => {
    await using node = await singleNode(['./wrapper'], { wrapper, child });
    const { cluster, exits } = node;
    for (const end of ['kill', 'stop', 'quit', 'cutPower'] as const) {
      const pids = await start(node);
      await cluster[end]?.('n1');
      expect({ end, left: statesOf(pids) }).toEqual({ end, left: [] });
    }
    const pids = await start(node);
    await new EchoClient(cluster).exit('n1');
    await eventually(() => expect(exits).toMatchObject([{ code: 3 }]));
    expect(statesOf(pids)).toEqual([]);
  });

  test('get their grace period after SIGTERM, although the wrapper exits at once', async () => {
    const slow = `#!/bin/sh\ntrap 'sleep 0.2; echo flushed; exit' TERM\necho $$ >> pids\nsleep 120 & wait\n`;
    await using node = await singleNode(['sh', '-c', `setsid ./slow & ${echoCommand}; :`], { slow });
    await start(node, 1);
    await node.cluster.stop('n1');
    expect(await node.cluster.output('n1')).toContain('flushed');
  });
});

test('a shell with job control does not notice that its job was paused', async () => {
  await using node = await singleNode(['bash', '-mc', `${echoCommand}; exit 9`]);
  await node.cluster.start('n1');
  for (let round = 0; round < 10; round++) {
    await node.cluster.pause('n1');
    await node.cluster.resume('n1');
    await new EchoClient(node.cluster).environment('n1');
  }
  expect(node.exits).toEqual([]);
});

test('a node that runs in the background outlives its command, and its exit is still reported', async () => {
  await using node = await singleNode(['sh', '-c', `(sleep 0.1; exec setsid ${echoCommand}) &`]);
  const { cluster, exits } = node;
  await cluster.start('n1');
  await cluster.kill('n1');
  await cluster.start('n1');
  expect(exits).toEqual([]);
  await new EchoClient(cluster).exit('n1');
  await eventually(() => expect(exits).toHaveLength(1));
});

test('reports a node that exits with 0, although a helper process is still running', async () => {
  await using node = await singleNode(['sh', '-c', `setsid ./child & ${echoCommand}; exit 0`], { child });
  const pids = await start(node, 1);
  await new EchoClient(node.cluster).exit('n1');
  await eventually(() => expect(node.exits).toMatchObject([{ code: 0 }]));
  expect(statesOf(pids)).toEqual([]);
});

test('rejects a node that an external service starts, because signals would miss it', async () => {
  const request = 'echo "$RAFT_LISTEN_CLIENT" > half; mv half address; exec sleep 120';
  await using node = await singleNode(['sh', '-c', request]);
  const started = node.cluster.start('n1').catch((error: unknown) => error);
  const address = await eventually(() => readFile(join(node.directory, 'address'), 'utf8'));
  const [host, port] = address.trim().split(':');
  const serve = `require('node:http').createServer((_, to) => to.end('{}')).listen(${port}, '${host}')`;
  const service = spawn(process.execPath, ['-e', serve], { stdio: 'ignore' });
  try {
    expect(await started).toMatchObject({ name: 'LabError', code: 'environment' });
    expect(statesOf([service.pid ?? 0])).toHaveLength(1);
    expect(node.exits).toEqual([]);
  } finally {
    service.kill();
  }
});

test('a node that cannot be signalled fails to start, but does not also fail the disposal', async () => {
  const node = await singleNode(['sh', '-c', `echo $$ > pids; exec ${echoCommand}`]);
  const kill = jest.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  try {
    await expect(node.cluster.start('n1')).rejects.toMatchObject({ code: 'environment' });
    const pid = Number(await readFile(join(node.directory, 'pids'), 'utf8'));
    await node[Symbol.asyncDispose]();
    // The watchdog runs in a separate process, where `process.kill` is not mocked, so it still kills the
    // node.
    expect(statesOf([pid])).toEqual([]);
  } finally {
    kill.mockRestore();
  }
});

test.each([false, true])(
  'the node can open /dev/stdout and /dev/stderr (recorder: %s)',
  async (powerCuts) => {
    const script = `echo to stdout > /dev/stdout && echo to stderr > /dev/stderr && exec ${echoCommand}`;
    await using node = await singleNode(['sh', '-c', script], {}, { powerCuts });
    for (let starts = 0; starts < 2; starts++) {
      await node.cluster.start('n1');
      await node.cluster.kill('n1');
    }
    expect((await node.cluster.log('n1')).match(/to std\w+/g)).toEqual([
      'to stdout',
      'to stderr',
      'to stdout',
      'to stderr',
    ]);
  },
);

test('the node gets variables whose names a shell would drop', async () => {
  const env = { 'RAFT_log.level': 'a b' };
  const argv = [process.execPath, join(import.meta.dirname, '../testdata/echo-node.mjs')] as const;
  await using node = await singleNode(argv, {}, { env });
  await node.cluster.start('n1');
  expect(await new EchoClient(node.cluster).environment('n1')).toMatchObject(env);
});
