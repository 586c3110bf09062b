/** Shared by `ordinary-user.system.test.ts` and `ordinary-user.soak.test.ts`. */
import { afterAll, beforeAll } from '@jest/globals';
import { OrdinaryUser } from './ordinary-user.ts';

export let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

/** Runs `raft-lab rules`. `variables` are assignments to put before the command. */
export async function rules(options: string, variables = '') {
  const { exitCode, stdout } = await user.run(
    `${variables} ./raft-lab rules ${options} --cluster process --json`,
  );
  return { exitCode, answers: (JSON.parse(stdout) as { answers: { outcome: string }[] }).answers };
}
