/**
 * In every test case, the harness checks that the node's responses to clients and operators are consistent
 * with the messages that the node exchanged with its peers.
 */
import { expect, test } from '@jest/globals';
import type { ChangeResult, Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { NodeId } from '@raft-lab/node/core/ids.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ChangeParts, Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { withCore } from '@raft-lab/node/mutants/interceptors.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { carriesEntries } from '../../conformance/harness/calls.ts';
import { changeMembers } from '../../conformance/harness/members.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import type { Harness } from '../../conformance/harness/harness.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

/**
 * Runs the function `run` as a test case. `run` contains no assertions, so any failure comes from the
 * harness's built-in checks. Returns the violated rule if the test case failed, and otherwise the test case's
 * outcome.
 */
async function violatedRule(run: (harness: Harness) => Promise<void>, mutant?: Mutant): Promise<unknown> {
  const cases = selectCases('equal-log-gets-vote').map((testCase) => ({ ...testCase, run }));
  const [result] = await runCasesInVirtualTime({ seed: 1, cases, mutant });
  return result?.outcome === 'failed' ? result.rule : result && labelOf(result);
}

const faulty = (parts: ChangeParts): Mutant => ({ name: 'faulty', parts });

test('a rejected write never appears in the log, and an acknowledged write is committed', async () => {
  const run = async (harness: Harness): Promise<void> => {
    await harness.electNode();
    harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'lost' : 'delivered');
    await harness.client.write('y', 'promised');
    await harness.time.wait(100);
    harness.peers.deliveryFilter = () => 'delivered';
    await harness.time.wait(harness.time.livenessTimeoutMs);
  };
  expect(await violatedRule(run)).toBe('passed');
  expect(await violatedRule(run, mutantNamed('early-ack'))).toBe('answered-when-committed');
  expect(await violatedRule(run, mutantNamed('denies-appended'))).toBe('no-means-never');
});

test('a retried request takes effect once', async () => {
  const run = async (harness: Harness): Promise<void> => {
    await harness.electNodeAndCommit();
    await harness.commit('x', 'once', 'c1/1');
    await harness.commit('x', 'two');
    await harness.commit('x', 'once', 'c1/1');
  };
  expect(await violatedRule(run)).toBe('passed');
  expect(await violatedRule(run, mutantNamed('applies-twice'))).toBe('retries-once');
});

test('a client gets a response even if the leader is deposed', async () => {
  const run = async (harness: Harness): Promise<void> => {
    await harness.electNodeAndCommit();
    const { index } = harness.peers.latestLog.last;
    harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'lost' : 'delivered');
    void harness.client.write('x', 'one');
    await harness.peers.waitForRpc('n1 sends the write', carriesEntries);
    await harness.lead('n3', harness.peers.latestLog.copy(index)).write('x', 'two', 'three').commit();
  };
  expect(await violatedRule(run)).toBe('passed');
  expect(
    await violatedRule(
      run,
      faulty(() => ({ atDeadline: 'silent' })),
    ),
  ).toBe('clients-answered');
});

/**
 * A faulty node that reports the target of a leadership transfer as the leader before the target has been
 * elected.
 */
class TrustsSuccessor extends Raft {
  #successor: NodeId | null = null;

  override get status(): RaftStatus {
    const status = super.status;
    return { ...status, leader: this.#successor ?? status.leader };
  }

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'transfer') this.#successor = input.to;
    super.step(input, nowMs);
  }
}

/**
 * A faulty leader that reports a membership change as done as soon as the configuration entry is appended,
 * before the entry commits.
 */
class AcknowledgesAppendedChanges extends Raft {
  #pending: number[] = [];

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'change') this.#pending.push(input.request);
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const isBegun = effects.append?.entries.some(({ payload }) => payload.kind === 'configuration');
    if (isBegun !== true) return effects;
    const changes = this.#pending.map((request): ChangeResult => ({ request, outcome: 'done' }));
    this.#pending = [];
    return { ...effects, changes };
  }
}

test('an operator request is acknowledged only when it has completed', async () => {
  const handOver = async (harness: Harness): Promise<void> => {
    await harness.electNodeAndCommit();
    await harness.client.requestTransfer('n3');
  };
  expect(await violatedRule(handOver)).toBe('passed');
  expect(await violatedRule(handOver, faulty(withCore(TrustsSuccessor)))).toBe('done-when-said');
  const change = async (harness: Harness): Promise<void> => {
    await harness.electNodeAndCommit();
    harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'lost' : 'delivered');
    await changeMembers(harness, harness.settings.electionMs[0], ['n1', 'n2', 'n3', 'n4']);
  };
  expect(await violatedRule(change)).toBe('passed');
  expect(await violatedRule(change, faulty(withCore(AcknowledgesAppendedChanges)))).toBe('done-when-said');
});

test('a new leader may announce a commit that it has learned from a read index', async () => {
  const outcome = await violatedRule(async (harness) => {
    const leader = await harness.lead('n2').write('x', 'one').replicate();
    harness.peers.follower('n2').readIndex = leader.lastIndex;
    await harness.client.read('x');
    await harness.electNodeAndCommit();
  });
  expect(outcome).toBe('passed');
});
