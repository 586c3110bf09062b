import { readFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { raftGuarantees, recordedGuarantees } from '../history/guarantees.ts';
import { parseHistory } from '../history/read-history.ts';
import { setupOf } from '../history/setup.ts';

const textOf = (run: string): Promise<string> =>
  readFile(new URL(`testdata/${run}/history.jsonl`, import.meta.url), 'utf8');

test('a store that ran through an adapter has declared nothing, and owes progress during a pause', async () => {
  const setup = setupOf(parseHistory(await textOf('6ee7f8c3/runs/etcd-yaml')).events);
  expect(recordedGuarantees(setup)).toEqual(raftGuarantees);
  expect(setup.checksPauses).toBe(true);
});

test('a store keeps what it has declared', async () => {
  const text = await textOf('6ee7f8c3/runs/etcd-yaml');
  const { events } = parseHistory(text.replace('"hasAdapter":true', '$&,"declares":["startsAlone"]'));
  expect(recordedGuarantees(setupOf(events))).toEqual({ ...raftGuarantees, startsAlone: true });
});

test('a disk fault that was recorded as active, but with a reason, was skipped', async () => {
  const text = await textOf('7d7b012/runs/reference-pass');
  const { events } = parseHistory(text);
  expect(setupOf(events)).toEqual({});
  const fault = { kind: 'power-cut', target: 'n1' };
  const value = { step: 'cut', stage: 'in-force', fault, nodes: ['n1'], rules: [], reason: 'no root' };
  const event = { index: events.length, time: 0, process: 'nemesis', type: 'info', f: fault.kind, value };
  expect(setupOf(parseHistory(text + JSON.stringify(event)).events).skippedDiskFaults).toMatchObject({
    reason: expect.stringContaining('no root'),
    required: false,
  });
});
