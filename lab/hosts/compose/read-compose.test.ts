import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { ComposeChoices } from '../../cluster/node-spec.ts';
import { completed, modelSchema } from './model.ts';
import { projectOf, readCompose } from './read-compose.ts';

const kv = { image: 'kv' };
const three = { kv1: kv, kv2: kv, kv3: kv };
const after = (name: string, condition = 'service_started') => ({
  ...kv,
  depends_on: { [name]: { condition } },
});
const read = (services: object, selection: ComposeChoices = {}) =>
  projectOf('compose.yaml', modelSchema.parse({ name: 'project', services }), selection);

test.each<[string, object, string, ComposeChoices?]>([
  ['monitoring', { ...three, grafana: { image: 'grafana' } }, 'kv1,kv2,kv3 + '],
  ['a client with the same image', { ...three, cli: after('kv1') }, 'kv1,kv2,kv3 + '],
  ['a bootstrap job', { ...three, 'kv-init': after('kv1') }, 'kv1,kv2,kv3 + kv-init'],
  ['a bootstrap node', { bootstrap: kv, kv1: kv, kv2: kv }, 'bootstrap,kv1,kv2 + '],
  ['an awaited job', { ...three, kv1: after('keys', completed), keys: kv }, 'kv1,kv2,kv3 + keys'],
  ['one service that builds', { a: { ...kv, build: {} }, b: kv, c: kv }, 'a,b,c + '],
  ['an image for each node', { a1: kv, a2: { image: '2' }, ui: { image: 'ui' } }, 'a1,a2 + '],
  [
    "a build's default name",
    { kv1: { build: {} }, kv2: { image: 'project-kv1' }, kv3: { image: 'project-kv1:latest' } },
    'kv1,kv2,kv3 + ',
  ],
  ['a job beside unnumbered nodes', { red: kv, blue: kv, setup: after('red') }, 'red,blue + setup'],
  [
    'nodes that join',
    { seed: kv, joiner1: after('seed'), joiner2: after('seed') },
    'seed,joiner1,joiner2 + ',
  ],
  [
    'a path that is named like a service',
    { ...three, kv1: { ...kv, command: ['/ui'] }, ui: { image: 'ui' } },
    'kv1,kv2,kv3 + ',
  ],
  [
    'an ignored dependency',
    { ...three, kv1: after('sql'), sql: { image: 'sql' } },
    'kv1,kv2,kv3 + ',
    { ignoredServices: ['sql'] },
  ],
  ['a selection', { ...three, init: kv }, 'kv3,kv1 + kv2', { services: ['kv3', 'kv1'], setup: ['kv2'] }],
])('finds the nodes and the setup services of a file with %s', (_, services, expected, selection = {}) => {
  const { nodes, setup } = read(services, selection);
  expect([nodes, setup].map((group) => group.map(({ name }) => name).join()).join(' + ')).toBe(expected);
});

test.each<[string, object, ComposeChoices?]>([
  ['no services', {}],
  ['a service that may be a node', { ...three, seed: kv }],
  ['a late service that may be a node', { ...three, extra: after('kv1') }],
  ['a numbered node with another image', { ...three, kv4: { image: 'other' } }],
  ['a node with another version', { ...three, canary: { image: 'kv:2' } }],
  [
    'a service that a node names',
    {
      ...three,
      kv1: { ...kv, environment: { PEERS: 'http://far:1' } },
      witness: { image: 'w', hostname: 'far' },
    },
  ],
  ['a build that names a node', { ...three, port: { build: {}, command: ['--join=kv1:1'] } }],
  ['more clients than nodes', { kv, client1: { image: 'c' }, client2: { image: 'c' } }],
  ['another program in the same image', { red: kv, blue: kv, former: { ...kv, command: ['form.sh'] } }],
  ['a dependency that is not started', { ...three, kv1: after('sql'), sql: { image: 'sql' } }],
  ['a relative data folder', three, { dataFolders: ['./data'] }],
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
  [6_000, '6000 keys'],
  [200_000, 'MiB'],
])('rejects a file with %i keys', async (length, limit) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-compose-'));
  const file = join(folder.path, 'compose.yaml');
  await writeFile(file, Array.from({ length }, (_, at) => `x-${at}: 1\n`).join(''));
  await expect(readCompose({ file })).rejects.toThrow(limit);
});
