/** The key lines of a failure are those that it cites. The node is simulated and correct; the assertions are not. */
import { expect, test } from '@jest/globals';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { followLeader, restartWithoutLeader } from './actions.ts';
import { probeLogEnd } from './log-end.ts';
import * as must from './must.ts';
import { advice } from './outcome.ts';
import { requestVote } from './request-vote.ts';
import type { TestCase } from './test-case.ts';

async function keyLinesOf(run: TestCase['run']): Promise<string[]> {
  const cases = [{ name: 'scripted', rule: 'takes-entries', source: 'Raft §5', says: '', run } as const];
  const [result] = await runCasesInVirtualTime({ seed: 1, cases });
  const { transcript = [], events = [] } = result?.evidence[0] ?? {};
  return [...new Set(events.flatMap((at) => transcript[at]?.says ?? []))];
}

const lines = (...parts: readonly string[]): unknown[] => parts.map((part) => expect.stringContaining(part));

test('a vote request brings the acknowledgement behind its log, and the faults before it but not after it', async () => {
  const keys = await keyLinesOf(async (harness) => {
    await followLeader(harness, 'one');
    await restartWithoutLeader(harness);
    const sent = await probeLogEnd(harness);
    harness.peers.hangUp('n2');
    throw advice(sent, 'another log', 'n1 has this one');
  });
  expect(keys).toEqual(lines('[x = one]', 'success', 'restarted', 'RequestVote'));
});

test('an earlier event is a key line only if the assertion cites it', async () => {
  const citing = (isCited: boolean): Promise<string[]> =>
    keyLinesOf(async (harness) => {
      const first = await requestVote(harness, 'n2', 20);
      const second = await requestVote(harness, 'n3', 30);
      throw advice(second ?? harness.inaction, 'one vote', 'n1 gave two', {
        because: isCited ? [first] : [],
      });
    });
  const votes = lines(
    'RequestVote term 20',
    'term 20, vote granted',
    'RequestVote term 30',
    'term 30, vote granted',
  );
  expect(await citing(true)).toEqual(votes);
  expect(await citing(false)).toEqual(votes.slice(2));
});

test('a read brings the write to its own register, and no other', async () => {
  const keys = await keyLinesOf(async (harness) => {
    await harness.electNodeAndCommit('x', 'one');
    await harness.commit('y', 'two');
    await must.readValue(harness, 'x', 'three', 'which nobody wrote');
  });
  expect(keys).toEqual(lines('PUT x = one', '200', 'GET x', '200, "one"'));
});

test('a timeout cites the beginning of its wait, and an assertion can still cite the end', async () => {
  const reading = (citesEnd: boolean): Promise<string[]> =>
    keyLinesOf(async (harness) => {
      await harness.electNodeAndCommit();
      const read = () => harness.client.read(harness.time.nowMs < 5_000 ? 'early' : 'late');
      const { result, timeout = harness.inaction } = await harness.time.retry(read, () => false);
      throw advice(citesEnd ? result : timeout, 'a value', 'n1 returned none');
    });
  const ofTimeout = (await reading(false)).join('\n');
  expect(ofTimeout).toMatch(/GET early.*still waiting/s);
  expect(ofTimeout).not.toContain('GET late');
  expect(await reading(true)).toEqual(lines('still waiting', 'GET late', '200, null'));
});
