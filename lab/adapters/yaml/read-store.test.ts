import { expect, test } from '@jest/globals';
import type { FileError } from '../../support/file-error.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { readStore } from './read-store.ts';
import { folder, storeFile } from './testdata/store-files.ts';

/** The last line of each has an error. */
const invalid = [
  'comand: kv',
  'command: kv {idd}',
  'command: kv {key}',
  'command: [kv, -v]',
  'env: [A=1]',
  'env:\n  A:',
  'headers: [a]',
  `vars:\n  a: ${'x'.repeat(500)}\n  b: { all: '{a}' }\n  c: { all: '{b}' }`,
  'command: kv {n + 1}',
  'command: kv > log',
  'command: kv "a',
  'command: ID={n} kv',
  'command: ./node{n}',
  'compose: c.yaml\ncommand: kv',
  'port: {n+8000}',
  "port: '8000{n}'",
  'nodes: 3\nport: [1, 2]',
  'localhost: true\nport: 8000',
  'env:\n  ID: {id}',
  "vars:\n  a: '{a}'",
  'vars:\n  id: x',
  'vars:\n  a: { all: x, seperator: x }',
  'vars:\n  a: { separator: x }',
  'files:\n  a: { from: absent }',
  'read: GET http://localhost/{key}',
  'read: GET /${key}',
  'read: { value: a }',
  'read:\n  request: GET /{key}\n  mising: 404',
  'read:\n  request: GET /{key}\n  value: /(/',
  'write: POST /{key} {"value": "{value}"}',
  'write: PUT /{key}',
  'refused: {}',
  'refused: { error: { code: 5 } }',
  'status: GET /status',
  'status: { request: GET /status }',
  'members: { add: PUT /join }',
  'members:\n  remove: ctl remove {id}',
  'members:\n  remove: { ok: 200 }',
  'members:\n  remove: DELETE /{memberId}',
  'members: { remove: PUT / }\njoin: -j n1:8000',
  'setup: { request: PUT /, keep: { key: k } }',
  'https: { cert: a.pem }',
  'https: { ca: store.yaml }',
  'wire: etcd',
  'wire: etcd\npeerPort: 1\njoin: -j n1',
];

test('an error has its line, its cause and a fix', async () => {
  const messages: string[] = [];
  for (const text of invalid) {
    const error = (await readStore(storeFile('# A store', text)).catch(
      (thrown: unknown) => thrown,
    )) as FileError;
    expect([text, error.problems]).toMatchObject([text, [{ line: text.split('\n').length + 1 }]]);
    messages.push(error.message.replaceAll(`${folder}/`, '').replace(/.*$/, ''));
  }
  expectGolden(messages.join(''), new URL('testdata/errors.golden.txt', import.meta.url));
});

test.each([`vars: { a: [${'x,'.repeat(1_000)}] }`, 'vars: &a { b: *a }'])(
  'an adapter with too many values is rejected (%#)',
  async (text) => {
    await expect(readStore(storeFile(text))).rejects.toThrow('1000 values');
  },
);
