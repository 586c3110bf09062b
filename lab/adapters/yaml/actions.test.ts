import { expect, test } from '@jest/globals';
import { outcomeOf, settings, start } from './testdata/mock-node.ts';

test('a value from the first start of n1 serves every start of every node', async () => {
  const first = { ...settings, id: 'n1' };
  const { adapter, node, sent, respond } = await start(`headers: { token: '{secret}' }
afterStart:
  - { request: PUT /init, once: true, keep: { secret: keys.0 } }
  - PUT /unseal/{id} {"key":"{secret}"}`);
  adapter.launch(first);
  await expect(adapter.afterStart?.(node, settings)).rejects.toThrow('{secret}');
  respond('200 {"keys":["a\\"b"]}');
  for (const own of [first, settings, { ...first }]) await adapter.afterStart?.({ ...node, id: own.id }, own);
  expect(sent.map(({ path }) => path)).toEqual(['/init', '/unseal/n1', '/unseal/n2', '/unseal/n1']);
  expect(sent[0]?.headers).toEqual({});
  expect(sent[2]).toMatchObject({ body: '{"key":"a\\"b"}', headers: { token: 'a"b' } });
});

test("a node's own value is not used for another node", async () => {
  const { adapter, node, sent, respond } = await start(
    'afterStart: { request: GET /, keep: { uuid: . } }\ntransfer: PUT /{uuid}',
  );
  respond('200 a/b');
  await adapter.afterStart?.(node, settings);
  await adapter.transfer?.(node, 'n2');
  expect(sent[1]?.path).toBe('/a%2Fb');
  await expect(adapter.transfer?.(node, 'n3')).rejects.toThrow('{uuid}');
});

test('snapshots, maintenance and digests', async () => {
  const { adapter, node, sent, respond } = await start(`snapshot: PUT /s\nmaintain: PUT /m
digest: { request: GET /d, hash: h, index: i }
status: { request: GET /, snapshotsInstalled: '."raft.installs"', snapshotIndex: absent }
snapshotInstallLine: installed (remote)`);
  await adapter.snapshot?.(node);
  await adapter.maintain?.(node);
  expect(sent.map(({ path }) => path)).toEqual(['/s', '/m']);
  respond('200 {"h":12345678901234567891,"i":"7"}', '200 {"i":7}', '200 {"raft.installs":"2"}');
  expect(await adapter.digest?.(node)).toEqual({ appliedHash: '12345678901234567891', appliedIndex: 7 });
  expect(await outcomeOf(adapter.digest?.(node))).toBe('unknown');
  expect(await adapter.status?.(node)).toEqual({ snapshotsInstalled: 2 });
  expect(adapter.snapshotInstallLine?.test('raft: Installed (remote)')).toBe(true);
});
