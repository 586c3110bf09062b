import { expect, test } from '@jest/globals';
import { adapterFor } from '../load-adapter.ts';
import { storeFile } from './testdata/store-files.ts';

async function needsOf(yaml: string, members = '') {
  const adapter = await adapterFor(
    storeFile(`${yaml}\nmembers: { remove: 'POST /remove/{id}', ${members} }`),
  );
  return adapter.members?.needs;
}

test.each([
  ['command: kv --join {n1.ip}', 'command'],
  ['command: kv --join {leader.ip}', 'command'],
  ["command: kv\nenv: { SEED: 'n1:7000' }", 'env.SEED'],
  ["command: kv {role}\nvars: { role: [--bootstrap, ''] }", 'vars.role'],
  ["command: kv {seeds}\nvars: { seeds: { earlier: '{ip}' } }", 'vars.seeds'],
  ['command: kv\njoinCommand: ctl --server {n1.ip} add {id}', 'joinCommand'],
  ['image: kv', 'cannot see'],
])('%j needs n1, because of %s', async (yaml, cause) => {
  expect(await needsOf(yaml)).toEqual({ n1: expect.stringContaining(cause) });
});

test.each([
  "command: kv {peers}\nvars: { peers: { all: '{ip}' } }",
  'command: kv --peers n1,n2,n3',
  'command: kv\nbootstrap: --new\njoin: --join {n1.ip}',
  "command: kv {seed}\nvars: { seed: { added: '{leader.ip}' } }",
  'command: kv\nsetup: POST /init/{n1.ip}',
])('%j needs no node', async (yaml) => {
  expect(await needsOf(yaml)).toEqual({});
});

test('members.needs replaces what the lab derives', async () => {
  expect(await needsOf('command: kv {n1.ip}', 'needs: {}')).toEqual({});
  expect(await needsOf('command: kv', 'needs: { n2: licence }')).toEqual({
    n2: 'licence',
  });
});
