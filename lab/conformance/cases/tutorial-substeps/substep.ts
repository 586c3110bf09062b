/** A substep of a long step: a few lines of code, and a test case that sees them work. Substeps are never graded. */
import type { Harness } from '../../harness/harness.ts';
import { completes, advice } from '../../harness/outcome.ts';
import type { TestCase } from '../../harness/test-case.ts';
import type { Status } from '../../../formats/history/history.ts';

export interface SubstepDefinition extends Pick<TestCase, 'name' | 'rule' | 'says' | 'run'> {
  readonly title: string;
}

/** Ends the test case unless `isMet` becomes true within two election timeouts. */
export async function expectSoon(
  harness: Harness,
  expected: string,
  isMet: () => boolean,
  seen: () => string,
): Promise<void> {
  const { time, settings } = harness;
  const withinMs = 2 * settings.electionMs[1];
  if (!(await completes(time.until(expected, isMet, { withinMs }))))
    throw advice(harness.inaction, expected, seen());
}

/** Like `expectSoon`, for the node's status. */
export async function expectStatus(
  harness: Harness,
  expected: string,
  isMet: (status: Status) => boolean,
  seen = ({ role, term }: Status): string => `n1 is a ${role} in term ${term}`,
): Promise<void> {
  const { time, settings } = harness;
  const endMs = time.nowMs + 2 * settings.electionMs[1];
  for (let status = await statusOf(harness); !isMet(status); status = await statusOf(harness)) {
    if (time.nowMs >= endMs) throw advice(status, expected, seen(status));
    await time.wait(settings.electionMs[0]);
  }
}

export async function statusOf(harness: Harness): Promise<Status> {
  const { client, evidence } = harness;
  // The harness does not count a status as evidence by itself, but here it is what is checked.
  const countResponse = evidence.clientCalls();
  const status = await client.status();
  countResponse(status !== undefined);
  if (status !== undefined) return status;
  throw advice(
    harness.inaction,
    'a status with the role follower, candidate or leader, and whole numbers for terms and indexes',
    'status() returned something else',
  );
}
