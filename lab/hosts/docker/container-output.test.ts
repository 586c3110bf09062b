import { expect, test } from '@jest/globals';
import { captureOutput } from './container-output.ts';
import { mockEngine } from './testdata/engine-mock.ts';

test('detects the exit of a container although the connection broke during the wait', async () => {
  let waits = 0;
  await using mock = await mockEngine((path, response) => {
    if (!path.endsWith('/wait')) return { State: { OOMKilled: false } };
    waits += 1;
    if (waits > 1) return { StatusCode: 7 };
    response.flushHeaders();
    return setTimeout(() => response.destroy(), 20);
  });
  const log = { write: () => undefined };
  const waitForEnd = await captureOutput(mock.engine, mock.engine.getContainer('x'), log);
  expect(await waitForEnd()).toMatchObject({ code: 7, signal: null });
  expect(waits).toBe(2);
});
