/**
 * Runs `make jepsen` as a non-root user. On an overloaded machine the correct verdict of such a short run is
 * "inconclusive", so jest.config.mjs runs this file alone.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeWithEngine } from '../hosts/docker/testing/test-engine.ts';
import type { Results } from '../results/report/results.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { OrdinaryUser } from './testdata/ordinary-user.ts';
import { isNightly } from '../support/testing/nightly.ts';

const describeContainers = await describeWithEngine();

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

const read = (file: string): string => readFileSync(join(user.checkout, file), 'utf8');
const diskSkip = expect.objectContaining({
  reason: expect.stringContaining('power'),
  remedy: expect.stringContaining('root'),
});

const attemptsMax = 3;

/** Runs `make jepsen`. If an overloaded machine makes the run inconclusive, it is retried with the next seed. */
async function makeJepsen(variables: string, gid?: number): Promise<Results> {
  let seed = 0;
  const { exitCode, stdout, stderr } = await retryTest(attemptsMax, async () => {
    seed += 1;
    const output = await user.run(`make jepsen NODES=3 SEED=${seed} ${variables}`, gid);
    retryIf(/^UNDECIDED/m.test(output.stdout), `seed ${seed} was inconclusive\n${output.stdout}`);
    return output;
  });
  if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  return JSON.parse(read('store/latest/results.json')) as Results;
}

test('make jepsen passes with processes, and with disk faults', async () => {
  const results = await makeJepsen(`CLUSTER=process ${isNightly ? 'TIME=40' : 'TIME=8 NEMESIS=power-cut'}`);
  expect(results).toMatchObject({ verdict: 'pass', proxy: { name: 'built-in' } });
  expect(results.skipped).not.toContainEqual(diskSkip);
});

describeContainers('as a member of the container engine’s group', () => {
  test('make jepsen passes in containers through Toxiproxy, with power cuts', async () => {
    const socket = '/var/run/docker.sock';
    const gid = existsSync(socket) ? statSync(socket).gid : undefined;
    const faults = existsSync('/dev/loop-control') ? 'partition,power-cut' : 'partition';
    const results = await makeJepsen(`CLUSTER=docker TIME=${isNightly ? 20 : 12} NEMESIS=${faults}`, gid);
    expect(results).toMatchObject({ verdict: 'pass', cluster: 'docker', proxy: { name: 'toxiproxy' } });
    expect(results.skipped).not.toContainEqual(diskSkip);
  });
});
