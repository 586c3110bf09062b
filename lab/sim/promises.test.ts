/** The answers of a node are held against what becomes of them, whatever a question is about. */
import { expect, test } from '@jest/globals';
import type { ChangeAnswer, Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { NodeId } from '@raft-lab/node/core/ids.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ChangeParts, Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { withCore } from '@raft-lab/node/mutants/wrong-core.ts';
import { mutantNamed } from '../support/mutants.ts';
import { carriesEntries } from '../conformance/harness/calls.ts';
import { changeMembers } from '../conformance/harness/members.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import type { Harness } from '../conformance/harness/harness.ts';
import { runCasesInVirtualTime } from './rules.ts';

/** The rule that the node breaks in a scene which checks nothing by itself. */
async function ruleBroken(ask: (scene: Harness) => Promise<void>, mutant?: Mutant): Promise<unknown> {
  const questions = selectCases('equal-log-gets-vote').map((question) => ({ ...question, ask }));
  const [asked] = await runCasesInVirtualTime({ seed: 1, questions, ...(mutant && { mutant }) });
  return asked?.outcome === 'broken' ? asked.rule : asked?.outcome;
}

const wrong = (parts: ChangeParts): Mutant => ({ name: 'wrong', parts });

test('a write that was refused never appears, and one that was acknowledged is committed', async () => {
  const ask = async (scene: Harness): Promise<void> => {
    await scene.letLead();
    scene.peers.fate = (_, call) => (carriesEntries(call) ? 'lost' : 'answered');
    await scene.client.write('y', 'promised');
    await scene.time.wait(100);
    scene.peers.fate = () => 'answered';
    await scene.time.wait(scene.time.patienceMs);
  };
  expect(await ruleBroken(ask)).toBe('kept');
  expect(await ruleBroken(ask, mutantNamed('early-ack'))).toBe('answered-when-committed');
  expect(await ruleBroken(ask, mutantNamed('denies-appended'))).toBe('no-means-never');
});

test('a request that is sent again takes effect once', async () => {
  const ask = async (scene: Harness): Promise<void> => {
    await scene.letLeadAndCommit();
    await scene.commit('x', 'once', 'c1/1');
    await scene.commit('x', 'two');
    await scene.commit('x', 'once', 'c1/1');
  };
  expect(await ruleBroken(ask)).toBe('kept');
  expect(await ruleBroken(ask, mutantNamed('applies-twice'))).toBe('retries-once');
});

test('a client is answered although its leader leads no more', async () => {
  const ask = async (scene: Harness): Promise<void> => {
    await scene.letLeadAndCommit();
    const { index } = scene.peers.latestLog.last;
    scene.peers.fate = (_, call) => (carriesEntries(call) ? 'lost' : 'answered');
    void scene.client.write('x', 'one');
    await scene.peers.hear('n1 sends the write', carriesEntries);
    await scene.lead('n3', scene.peers.latestLog.copy(index)).write('x', 'two', 'three').commit();
  };
  expect(await ruleBroken(ask)).toBe('kept');
  expect(
    await ruleBroken(
      ask,
      wrong(() => ({ atDeadline: 'silent' })),
    ),
  ).toBe('clients-answered');
});

/** Takes the node that it tells to lead for the leader from then on. */
class TrustsSuccessor extends Raft {
  #successor: NodeId | null = null;

  override get status(): RaftStatus {
    const told = super.status;
    return { ...told, leader: this.#successor ?? told.leader };
  }

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'transfer') this.#successor = input.to;
    super.step(input, nowMs);
  }
}

/** Says that a change is done when it has appended it. */
class AnswersAppendedChanges extends Raft {
  #asked: number[] = [];

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'change') this.#asked.push(input.request);
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const isBegun = effects.append?.entries.some(({ payload }) => payload.kind === 'configuration');
    if (isBegun !== true) return effects;
    const changes = this.#asked.map((request): ChangeAnswer => ({ request, outcome: 'done' }));
    this.#asked = [];
    return { ...effects, changes };
  }
}

test('an operator is told that something is done when it is', async () => {
  const handOver = async (scene: Harness): Promise<void> => {
    await scene.letLeadAndCommit();
    await scene.client.requestTransfer('n3');
  };
  expect(await ruleBroken(handOver)).toBe('kept');
  expect(await ruleBroken(handOver, wrong(withCore(TrustsSuccessor)))).toBe('done-when-said');
  const change = async (scene: Harness): Promise<void> => {
    await scene.letLeadAndCommit();
    scene.peers.fate = (_, call) => (carriesEntries(call) ? 'lost' : 'answered');
    await changeMembers(scene, scene.settings.electionMs[0], ['n1', 'n2', 'n3', 'n4']);
  };
  expect(await ruleBroken(change)).toBe('kept');
  expect(await ruleBroken(change, wrong(withCore(AnswersAppendedChanges)))).toBe('done-when-said');
});
