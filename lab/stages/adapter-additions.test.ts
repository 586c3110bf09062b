import { expect, test } from '@jest/globals';
import { adapterFor } from '../adapters/load-adapter.ts';
import { storeFile } from '../adapters/yaml/testdata/store-files.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { adapterAdditions } from './adapter-additions.ts';

test.each([
  ['command: kv', ''],
  ['command: kv\njoinRequest: POST /join {id}', ''],
  ['command: kv\njoin: --join {n1.ip}', ''],
  ['compose: compose.yaml', ''],
  ['command: kv\nclient: ./client\nport: 8000', ''],
  ['command: kv\nclient: ./client\nport: 8000', 'operations: [cas]'],
])('the lines for %j %j are valid, and add what was missing', async (yaml, replaced) => {
  const [, ...lines] = await adapterAdditions({ adapter: storeFile(yaml, replaced) });
  // A longer line would be wrapped on a terminal.
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  const adapter = storeFile(yaml, ...lines);
  expect(await adapterFor(adapter)).toMatchObject({
    members: { remove: expect.any(Function) },
    compareAndSet: expect.any(Function),
    status: expect.any(Function),
    snapshotInstallLine: expect.anything(),
  });
  expect(await adapterAdditions({ adapter })).toEqual([]);
});

test('a client program that counts snapshot installs needs no log line', async () => {
  const adapter = storeFile('command: kv\nclient: ./client\nport: 8000', 'operations: [cas, status, remove]');
  const poll = { f: 'partial-status', value: { status: { snapshotsInstalled: 0 } } } as HistoryEvent;
  expect(await adapterAdditions({ adapter })).toContainEqual(expect.stringMatching(/^snapshotInstallLine/));
  expect(await adapterAdditions({ adapter }, [poll])).toEqual([]);
});
