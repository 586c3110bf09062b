/** Checks the examples of YAML adapters, and their JSON Schema. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { parse } from 'yaml';
import * as z from 'zod';
import { readStore } from '../../lab/adapters/yaml/read-store.ts';
import { storeSchema } from '../../lab/adapters/yaml/schema.ts';
import { storeFile } from '../../lab/adapters/yaml/testdata/store-files.ts';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { fencesIn } from './testing/markdown.ts';

const read = (path: string): string => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');
const schema = z.toJSONSchema(storeSchema, { io: 'input' });
const isValid = new Ajv2020({ strict: false }).compile(schema);
const template = read('../lab/cli/new-adapter.yaml');

test('the JSON Schema is up to date, and rejects an unknown field', () => {
  expectGolden(`${JSON.stringify(schema, null, 2)}\n`, new URL('../adapter.schema.json', import.meta.url));
  expect(isValid({ port: 1, comand: 'kv' })).toBe(false);
});

test.each([
  ...['../README.md', 'reference/yaml-adapter.md', 'test/store.md', 'test/client-program.md']
    .flatMap(fencesIn)
    .flatMap(({ language, text }) => (language === 'yaml' ? [text] : [])),
  read('../examples/consul/consul.yaml'),
  template,
  template.replaceAll(/^( *)# (?=[a-z]\w+: )/gm, '$1'),
])('example %# is valid', async (text) => {
  expect(isValid(parse(text))).toBe(true);
  await expect(readStore(storeFile(text))).resolves.toHaveProperty('command');
});
