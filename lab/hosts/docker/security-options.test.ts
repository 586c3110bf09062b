import { expect, test } from '@jest/globals';
import { securityOptionsOf } from './security-options.ts';
import { mockEngine } from './testdata/engine-mock.ts';

test('asks an engine again only if it has failed to respond', async () => {
  const responses = [undefined, { SecurityOptions: ['name=rootless'] }];
  await using mock = await mockEngine(() => responses.shift());
  await expect(securityOptionsOf(mock.engine)).rejects.toThrow('busy');
  expect(await securityOptionsOf(mock.engine)).toEqual(['name=rootless']);
  expect(await securityOptionsOf(mock.engine)).toEqual(['name=rootless']);
  expect(mock.requests).toHaveLength(2);
});
