import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { livingProcesses } from '../../os/proc.ts';
import { listWithPs } from '../../os/ps.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { NodeHandle } from '../adapter.ts';
import { ChangeProbes } from '../membership/probes.ts';
import { clientListeners } from './client-events.ts';
import type { ClientLimits } from './client-pool.ts';
import { clientProgram, type ClientProgramOptions } from './client-program.ts';
import { handle, scriptedClient } from './testdata/handle.ts';

function open(options: Partial<ClientProgramOptions> = {}, limits: Partial<ClientLimits> = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'raft-lab-client-'));
  writeFileSync(join(directory, 'hung'), '');
  const program = clientProgram(
    { argv: scriptedClient, directory, ...options },
    { startMs: 60_000, lateMs: 10, hungMs: 60_000, ...limits },
  );
  const failures: string[] = [];
  const stalls: string[] = [];
  clientListeners.set(directory, {
    onFailure: ({ message }) => failures.push(message),
    onStall: ({ node }) => stalls.push(node),
  });
  return {
    ...program,
    directory,
    failures,
    stalls,
    node: (id = 'n1', leftMs?: number) => handle(directory, id, leftMs),
    hung: () => readFileSync(join(directory, 'hung'), 'utf8').split('\n').slice(0, -1).map(Number),
    async [Symbol.asyncDispose]() {
      await program.dispose(directory);
      rmSync(directory, { recursive: true });
    },
  };
}

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  const signal = AbortSignal.timeout(20_000);
  while (!(await holds())) await sleep(10, undefined, { signal });
}

/** Returns those of the process groups that have a living process. */
async function living(groups: readonly number[]): Promise<number[]> {
  const listed = hasLinuxFacilities() ? livingProcesses() : await listWithPs();
  expect(listed).not.toEqual([]);
  return groups.filter((group) => listed.some(({ processGroup }) => processGroup === group));
}

test('responses become results, refusals and unknown outcomes', async () => {
  await using client = open({ operations: ['cas', 'status'] });
  const node = client.node();
  expect(await client.compareAndSet?.(node, 'x', null, '1')).toBe(false);
  expect(await client.status?.(node)).toEqual({ role: 'leader', leader: null });
  await expect(client.write(node, 'refuse', '1')).rejects.toMatchObject({ name: 'Refusal' });
  await expect(client.write(node, 'error', '1')).rejects.toMatchObject({ name: 'Error', message: 'lost' });
  expect(client.failures).toEqual([]);
  expect(Object.keys(clientProgram({ argv: ['x'], directory: '.' }))).toEqual(['read', 'write', 'dispose']);
});

test.each([
  ['crash', 'a stack trace'],
  ['garbage', 'connecting...'],
  ['other-id', '99'],
  ['no-value', 'value:'],
  ['both', 'lost'],
  ['flood', 'bytes'],
])('%s: the outcome is unknown, and the cluster is told why', async (key, shown) => {
  await using client = open();
  await expect(client.read(client.node(), key)).rejects.toMatchObject({ code: 'closed' });
  expect(client.failures).toEqual([expect.stringContaining(shown)]);
});

test.each<[string, ClientProgramOptions['argv'], number]>([
  ['ENOENT', ['./missing'], 60_000],
  ['error 42', ['sh', '-c', 'echo error $((6 * 7)) >&2'], 60_000],
  ['flush', ['sleep', '600'], 20],
])('a program that does not start is reported: %s', async (shown, argv, startMs) => {
  await using client = open({ argv }, { startMs });
  await expect(client.read(client.node(), 'x')).rejects.toMatchObject({ code: 'not-sent' });
  expect(client.failures).toEqual([expect.stringContaining(shown)]);
});

test('a late response is discarded, and its process is used again', async () => {
  await using client = open();
  const pid = await client.read(client.node(), 'x');
  await expect(client.read(client.node('n1', 20), 'late')).rejects.toMatchObject({ code: 'timeout' });
  await until(() => client.stalls.includes('n1'));
  writeFileSync(join(client.directory, 'go'), '');
  expect(await client.read(client.node(), 'x')).not.toBe('late');
  await until(async () => (await client.read(client.node(), 'x')) === pid);
});

test('a process that crashes after the program has worked is replaced, and its outcome is unknown', async () => {
  await using client = open();
  const pid = await client.read(client.node(), 'x');
  await expect(client.write(client.node(), 'crash', '1')).rejects.toMatchObject({ code: 'closed' });
  expect(await client.read(client.node(), 'x')).not.toBe(pid);
  expect(client).toMatchObject({ failures: [], stalls: ['n1'] });
});

test('a hung process is replaced', async () => {
  await using client = open({}, { hungMs: 10 });
  const pid = await client.read(client.node(), 'x');
  await expect(client.read(client.node('n1', 20), 'hang')).rejects.toMatchObject({ code: 'timeout' });
  await until(async () => (await living([Number(pid)])).length === 0);
  expect(await client.read(client.node(), 'x')).not.toBe(pid);
  expect(client).toMatchObject({ failures: [], stalls: ['n1'] });
});

test('blocked writes hold up neither reads nor other nodes, in a bounded number of processes', async () => {
  await using client = open();
  const block = (call: () => Promise<unknown>) => void Promise.allSettled(Array.from({ length: 20 }, call));
  block(() => client.write(client.node(), 'hang', '1'));
  await until(() => client.hung().length === 3);
  await client.read(client.node(), 'x');
  block(() => client.read(client.node(), 'hang'));
  await until(() => client.hung().length === 4);
  await client.write(client.node('n2'), 'x', '1');
  await expect(client.read(client.node('n1', 150), 'x')).rejects.toMatchObject({ code: 'not-sent' });
  await client.dispose(client.directory);
  expect(client.hung()).toHaveLength(4);
  expect(await living(client.hung())).toEqual([]);
  await expect(client.read(client.node(), 'x')).rejects.toMatchObject({ code: 'not-sent' });
});

test('a hung program does not outlive kill -9 of the lab', async () => {
  await using client = open();
  const script = join(import.meta.dirname, 'testdata/lab-to-kill.ts');
  const lab = spawn(process.execPath, ['--conditions=raft-lab:source', script], { cwd: client.directory });
  await until(() => client.hung().length === 1);
  expect(await living(client.hung())).toHaveLength(1);
  lab.kill('SIGKILL');
  await until(async () => (await living(client.hung())).length === 0);
});

test('a status with only a role does not count as evidence that a new node was not reached', async () => {
  await using client = open({ operations: ['status'] });
  const adapter = {
    ...client,
    read: () => Promise.reject(new Error('not the leader')),
    status: async (node: NodeHandle) =>
      node.id === 'n1' ? { ...(await client.status?.(node)) } : { role: 'follower' as const, leader: null },
  };
  const probes = new ChangeProbes(adapter, (id) => client.node(id));
  expect(await probes.isReached('n4', 'n1', false)).toBeUndefined();
});
