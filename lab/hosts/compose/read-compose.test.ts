import { mkdir, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { completed, modelSchema } from './model.ts';
import { projectOf, readCompose } from './read-compose.ts';
import type { Selection } from './select-services.ts';
import { mountsOf } from './storage.ts';

const kv = { image: 'kv' };
const three = { kv1: kv, kv2: kv, kv3: kv };
const after = (name: string, condition = 'service_started') => ({
  ...kv,
  depends_on: { [name]: { condition } },
});
const read = (services: object, selection: Selection = {}, file = 'compose.yaml') =>
  projectOf(file, modelSchema.parse({ name: 'project', services }), selection);

test.each<[string, object, string, Selection?]>([
  ['monitoring', { ...three, grafana: { image: 'grafana' } }, 'kv1,kv2,kv3 + '],
  ['a client with the same image', { ...three, cli: after('kv1') }, 'kv1,kv2,kv3 + '],
  ['a bootstrap job', { ...three, 'kv-init': after('kv1') }, 'kv1,kv2,kv3 + kv-init'],
  ['a bootstrap node', { bootstrap: kv, kv1: kv, kv2: kv }, 'bootstrap,kv1,kv2 + '],
  ['an awaited job', { ...three, kv1: after('keys', completed), keys: kv }, 'kv1,kv2,kv3 + keys'],
  ['one service that builds', { a: { ...kv, build: {} }, b: kv, c: kv }, 'a,b,c + '],
  ['an image for each node', { a1: kv, a2: { image: '2' }, ui: { image: 'ui' } }, 'a1,a2 + '],
  ['a selection', { ...three, init: kv }, 'kv3,kv1 + kv2', { services: ['kv3', 'kv1'], setup: ['kv2'] }],
])('finds the nodes and the setup services of a file with %s', (_, services, expected, selection = {}) => {
  const { nodes, setup } = read(services, selection);
  expect([nodes, setup].map((group) => group.map(({ name }) => name).join()).join(' + ')).toBe(expected);
});

test.each<[string, object, Selection?]>([
  ['no services', {}],
  ['a service that may be a node', { ...three, seed: kv }],
  ['two groups', { a: kv, b: kv, c: { image: 'other' }, d: { image: 'other' } }],
  ['an unknown service', three, { services: ['kv4'] }],
  ['a repeated service', three, { services: ['kv1', 'kv1'] }],
  ['replicas', { kv: { ...kv, deploy: { replicas: 3 } } }],
  ["the host's network", { kv: { ...kv, network_mode: 'host' } }],
  ["another container's volumes", { kv: { ...kv, volumes_from: ['container:mine'] } }],
])('rejects %s', (_, services, selection = {}) => {
  expect(() => read(services, selection)).toThrow(expect.objectContaining({ code: 'usage' }));
});

test('rejects a missing file', async () => {
  await expect(readCompose({ file: join(import.meta.dirname, 'missing') })).rejects.toMatchObject({
    code: 'usage',
  });
});

test.each([
  ['node1', '/consul/data', []],
  ['raftdata1', '/app/n1', []],
  ['node1', '/var/lib/kv', []],
  ['node1', '/app/node1', []],
  ['data/config', '/etc/kv', 'all'],
  ['src', '/app', 'all'],
  ['.', '/data', 'all'],
])('of the writable folder %s at %s, the copy has %j', async (path, target, copied) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-data-'));
  const source = join(folder.path, path);
  await mkdir(source, { recursive: true });
  const project = read(
    { kv: { ...kv, volumes: [{ type: 'bind', source, target }] } },
    {},
    join(folder.path, 'compose.yaml'),
  );
  expect(await Promise.all(project.nodes.map((node) => mountsOf(project, node)))).toMatchObject([
    [{ volume: { copied } }],
  ]);
});
