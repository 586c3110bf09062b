import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from '@jest/globals';
import type { Results } from '../../results/report/results.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { OrdinaryUser } from './ordinary-user.ts';

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

const read = (file: string): string => readFileSync(join(user.checkout, file), 'utf8');
export const diskSkip = expect.objectContaining({
  reason: expect.stringContaining('power'),
  remedy: expect.stringContaining('root'),
});

const attemptsMax = 3;

/** Runs `make jepsen`. If an overloaded machine makes the run inconclusive, it is retried with the next seed. */
export async function makeJepsen(variables: string, gid?: number): Promise<Results> {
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
