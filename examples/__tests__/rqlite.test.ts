/** Tests the example for rqlite with canned responses. No test starts rqlite, which Debian and conda-forge lack. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Endpoint, EndpointRequest } from '../../lab/adapters/endpoint.ts';
import { adapterFor } from '../../lab/adapters/load-adapter.ts';
import { createHandle } from '../../lab/adapters/node-handle.ts';
import { Refusal } from '../../lab/adapters/refusal.ts';
import { generatePlan } from '../../lab/formats/plan/generate/generate-plan.ts';
import { readPlanFile } from '../../lab/formats/plan/read-plan-file.ts';
import { readExpectedFailures } from '../../lab/prepare/read-expected-failures.ts';

const example = (file: string): string => join(import.meta.dirname, '../rqlite', file);
const rqlite = await adapterFor(example('adapter.ts'));

/** Returns a node that gives every request the same response, and adds the request to `requests`. */
function responding(status: number, body: object, requests: EndpointRequest[] = []) {
  const send: Endpoint['send'] = (request) => {
    requests.push(request);
    return Promise.resolve({ status, headers: {}, body: JSON.stringify(body) });
  };
  const endpoint = { send, origin: 'http://n1' };
  return createHandle({ id: 'n1', token: '', client: endpoint, peer: endpoint }, 1_000);
}
const withResult = (result: object) => responding(200, { results: [result] });

test('a read finds no value without a row or without the table, and fails after any other error', async () => {
  expect(await rqlite.read(withResult({ values: [['one']] }), 'x')).toBe('one');
  expect(await rqlite.read(withResult({}), 'x')).toBeNull();
  expect(await rqlite.read(withResult({ error: 'no such table: kv' }), 'x')).toBeNull();
  await expect(rqlite.read(withResult({ error: 'database is locked' }), 'x')).rejects.toThrow('locked');
});

test('a write with an error in the body is neither acknowledged nor refused', async () => {
  const written = rqlite.write(responding(200, { error: 'leadership lost' }), 'x', 'one');
  await expect(written).rejects.toThrow('leadership lost');
  await expect(written).rejects.not.toBeInstanceOf(Refusal);
  await expect(rqlite.write(responding(503, {}), 'x', 'one')).rejects.toBeInstanceOf(Refusal);
});

test('a compare-and-set succeeds only if it has changed a row', async () => {
  expect(await rqlite.compareAndSet?.(withResult({ rows_affected: 1 }), 'x', 'one', 'two')).toBe(true);
  expect(await rqlite.compareAndSet?.(withResult({}), 'x', null, 'two')).toBe(false);
});

test('the files that reproduce its bugs are valid, and shorten the timeout of a forwarded write', async () => {
  const requests: EndpointRequest[] = [];
  const impatient = await adapterFor(example('short-timeout.ts'));
  await impatient.write(responding(200, { results: [{}] }, requests), 'x', 'one');
  expect(requests).toMatchObject([{ path: '/db/execute?transaction&timeout=200ms' }]);
  const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 });
  expect((await readPlanFile(example('late-responses.yaml'), base)).schedule).toHaveLength(6);
  expect((await readExpectedFailures(example('expected-failures.yaml')))?.entries).not.toHaveLength(0);
});
