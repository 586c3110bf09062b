import type { Row } from '../results/report/failure-screen.ts';
import type { GuestError } from '../teach/sim/guest/guest.ts';
import { inconclusiveStage, type StageResult } from './result.ts';

/** Returns the result of a stage that a guest has stopped, for example with an endless loop. */
export function guestErrorStage(
  name: string,
  { message, problem, location, recording, test }: GuestError,
): StageResult<undefined> {
  const stage = inconclusiveStage(name, 'node', message);
  const facts: Row[] =
    test === undefined ? [] : [['stopped in', [test.name, test.progress ?? []].flat().join(', ')]];
  return {
    ...stage,
    summary: 'the node cannot run in virtual time',
    screen: { verdict: 'unfinished', headline: problem, location, facts, isGuestError: true, links: [] },
    recording,
    blocks: true,
  };
}
