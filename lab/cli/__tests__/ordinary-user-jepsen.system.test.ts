/**
 * Runs the default `make jepsen` as a non-root user. An overloaded machine would make it inconclusive, so this file
 * runs alone.
 * @exclusive
 */
import { readFileSync, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Results } from '../../results/report/results.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { OrdinaryUser } from '../testdata/ordinary-user.ts';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';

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
    const output = await user.run(`make jepsen SEED=${seed} ${variables}`, gid);
    retryIf(/^UNDECIDED/m.test(output.stdout), `seed ${seed} was inconclusive\n${output.stdout}`);
    return output;
  });
  if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  return JSON.parse(read('store/latest/results.json')) as Results;
}

const describeContainers = await describeWithEngine();

describeContainers('as a member of the container engine’s group', () => {
  test('the default run passes in containers through Toxiproxy, with its scenarios and power cuts', async () => {
    const socket = '/var/run/docker.sock';
    const results = await makeJepsen('', existsSync(socket) ? statSync(socket).gid : undefined);
    expect(results).toMatchObject({
      verdict: 'pass',
      cluster: 'docker',
      nodes: 5,
      proxy: { name: 'toxiproxy' },
    });
    expect(results.scenarios?.filter(({ outcome }) => outcome === 'reached').length).toBeGreaterThan(10);
    expect(results.skipped).not.toContainEqual(diskSkip);
  });
});
