import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Adapter } from './adapter.ts';
import { etcd } from './etcd.ts';
import {
  adapterFor,
  unsupportedFaultsOf,
  withoutPeerProtocol,
  planOptionsForAdapter,
} from './load-adapter.ts';

let folder: string;
beforeAll(async () => void (folder = await mkdtemp(join(tmpdir(), 'raft-lab-adapter-'))));
afterAll(() => rm(folder, { recursive: true }));

test('loads a built-in adapter by name', async () => {
  expect(await adapterFor('etcd')).toHaveProperty('members');
});

test('explains an unknown name, a missing file and an incomplete adapter', async () => {
  await expect(adapterFor('constructor')).rejects.toMatchObject({ code: 'usage' });
  await expect(adapterFor('consul')).rejects.toThrow(/etcd, nats.*\.\/consul\.ts/);
  await expect(adapterFor(join(folder, 'none.mjs'))).rejects.toThrow(
    /none\.mjs.*(Cannot find module|ENOENT)/,
  );
  const file = join(folder, 'half.mjs');
  await writeFile(file, 'export const adapter = { launch() {}, read() {} };');
  await expect(adapterFor(file)).rejects.toThrow('Missing methods: write.');
});

test('excludes power cuts and disk failures for a system that acknowledges unflushed writes', async () => {
  expect(await unsupportedFaultsOf('nats')).toEqual(['power-cut', 'failing-disk']);
  expect(await unsupportedFaultsOf('etcd')).toEqual([]);
  expect(await unsupportedFaultsOf(undefined)).toEqual([]);
});

test('requires a supported peer protocol, and lists the choices in the error', async () => {
  expect(withoutPeerProtocol('nats').message).toMatch(/nats.*`wire`.*rpc, etcd, hashicorp-raft/);
  const file = join(folder, 'wired.mjs');
  const wired = (wire: string) =>
    `const call = () => 0; export const adapter = { launch: call, read: call, write: call, compareAndSet: call, status: call, wire: ${wire} };`;
  await writeFile(file, wired('"hashicorp"'));
  await expect(adapterFor(file)).rejects.toThrow(/wire:.*rpc, etcd, hashicorp-raft.*"hashicorp"/);
  const right = join(folder, 'right.mjs');
  await writeFile(right, wired('{ library: "hashicorp-raft", firstByte: 1 }'));
  expect(await adapterFor(right)).toHaveProperty('wire.library', 'hashicorp-raft');
});

test.each([
  [{ times: { electionMs: [300, 600] } }, 'times.heartbeatMs'],
  [{ times: { heartbeatMs: 0.5, electionMs: [300, 600] } }, 'times.heartbeatMs'],
  [{ times: { heartbeatMs: 300, electionMs: [300, 600] } }, 'times.heartbeatMs'],
  [{ times: { heartbeatMs: 50, electionMs: 300 } }, 'times.electionMs'],
  [{ times: { heartbeatMs: 50, electionMs: [600, 300] } }, 'times.electionMs'],
  [{ times: { heartbeatMs: 50, electionMs: [300, '600'] } }, 'times.electionMs.1'],
  [{ times: { heartbeatMs: 50, electionMs: [300, 6e8] } }, 'times.electionMs.1'],
  [{ times: null }, 'times'],
  [{ startMs: '90s' }, 'startMs'],
  [{ acknowledgesUnflushed: 'yes' }, 'acknowledgesUnflushed'],
  [{ snapshot: true }, 'snapshot'],
  [{ members: { ...etcd.members, remove: undefined } }, 'members.remove'],
  [{ wire: { library: 'etcd' } }, 'wire.library'],
  [{ wire: { library: 'hashicorp-raft', firstByte: 256 } }, 'wire.firstByte'],
  [{ wire: { library: 'hashicorp-raft', byteBeforeTls: 3 } }, 'wire.tls'],
  [{ extraPorts: ['gossip', 'gossip'] }, 'extraPorts'],
  [{ extraPorts: ['a/b'] }, 'extraPorts.0'],
  [{ prepareNode: {} }, 'prepareNode'],
])('rejects an adapter with %j and names the field', async (fields, field) => {
  await expect(planOptionsForAdapter({ ...etcd, ...fields } as unknown as Adapter)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(`${field}: expected`),
  });
});

test('returns the adapter object itself, with its extra fields and its prototype', async () => {
  const adapter = Object.assign(Object.create(etcd) as Adapter, { own: 1 });
  expect(await adapterFor(adapter)).toBe(adapter);
});
