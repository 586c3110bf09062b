/** Describes the steps of a scenario in English, for readers who know Raft but not the step format. */
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../../check/format.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import type { ReproducerStep, StepOf } from '../steps/steps.ts';

/** The state of the cluster after the steps so far. It is needed to describe the next step. */
interface Situation {
  leader: NodeId | undefined;
  connected: readonly NodeId[] | undefined;
  /** The candidate of the latest vote request. */
  candidate: NodeId | undefined;
}

export function describeSteps(steps: readonly ReproducerStep[]): readonly string[] {
  const situation: Situation = { leader: undefined, connected: undefined, candidate: undefined };
  return steps.map((step) => {
    // If there is no leader, an `append` step first makes n2 the leader.
    const elected = step.do === 'append' && situation.leader === undefined ? 'The peers elect n2. ' : '';
    if (step.do === 'append') situation.leader ??= 'n2';
    const description = `${elected}${describeStep(step, situation)}`;
    update(situation, step);
    return description;
  });
}

function update(situation: Situation, step: ReproducerStep): void {
  if (step.do === 'lead') situation.leader = step.peer;
  if (step.do === 'connect') situation.connected = [...step.to, ...(step.hears ?? [])];
  if (step.do === 'ask') situation.candidate = step.peer;
  if ((step.do === 'ask' && step.term !== 'old') || step.do === 'elect' || step.do === 'wait')
    situation.leader = undefined;
}

function describeStep(
  step: ReproducerStep,
  { leader = 'the leader', connected, candidate }: Situation,
): string {
  switch (step.do) {
    case 'behind':
      return 'The peers have compacted their logs into a snapshot, and n1 starts empty.';
    case 'ask':
      if (step.term === 'same')
        return `${step.peer} requests n1's vote in the same term as ${candidate ?? 'the previous candidate'}.`;
      return `${step.peer} requests n1's vote in ${step.term === 'old' ? 'an earlier' : 'a new'} term.`;
    case 'lead':
      return step.term === 'same'
        ? `The peers elect ${step.peer} without starting a new term, if enough of them can still vote for it.`
        : `The peers elect ${step.peer}.`;
    case 'append':
      return describeAppend(step, leader, connected?.includes(leader) !== false);
    case 'repeat':
      return step.count === 0
        ? `A delayed heartbeat from ${leader} arrives, with a prevLogIndex that is ${step.back} less than the last index that n1 acknowledged.`
        : `A duplicate append from ${leader} arrives. n1 has already acknowledged the last ${step.back} entries, and the append repeats the first ${step.count} of them.`;
    case 'echo':
      return 'From now on, leaders resend entries that n1 already has. Each append also arrives a second time, after the append that follows it.';
    case 'late':
      return 'A delayed append from the previous leader arrives.';
    case 'elect':
      return describeElection(step);
    case 'members':
      return describeMembers(step);
    case 'install':
      return `${leader} sends n1 its snapshot, whether or not n1 needs it.`;
    case 'connect':
      return describeLinks(step);
    case 'write':
      return `${step.client === 2 ? 'Another client' : 'A client'} writes ${step.large === true ? 'a value of 60,000 characters to ' : ''}${step.key} at n1${describeOpen(step)}.`;
    case 'retry':
      return `The ${step.back === 0 ? 'last write' : 'second-to-last write'} is retried with the same request ID${describeOpen(step)}.`;
    case 'read':
      return `A client reads ${step.key} at n1${describeOpen(step)}.`;
    case 'swap':
      return `A client sends n1 a compare-and-set on ${step.key} that expects the last written value${describeOpen(step)}.`;
    case 'transfer':
      return `n1 is asked to transfer leadership to ${step.peer}${step.fails === true ? ', which does not take over' : ''}${describeOpen(step)}.`;
    case 'wait':
      return 'n1 receives no message for longer than an election timeout.';
    case 'restart':
      return step.power === true ? 'n1 loses power and is restarted.' : 'n1 is killed and restarted.';
    case 'stall':
      return 'The disk of n1 stalls.';
    case 'works':
      return 'The disk of n1 recovers.';
    case 'sleep':
      return 'The process of n1 is paused until a later step needs it to run.';
    case 'snapshot':
      return 'n1 is asked to take a snapshot.';
    case 'question':
      return `Test case ${step.name}: ${caseNamed(step.name).says}`;
  }
}

const describeOpen = ({ open }: { readonly open?: true | undefined }): string =>
  open === true ? '; the next step starts before the response' : '';

const receivers = {
  all: 'all other peers',
  most: 'all other peers but one',
  one: 'one other peer',
  none: 'no other peer',
};

function describeAppend({ writes, peers }: StepOf<'append'>, leader: NodeId, reachesNode: boolean): string {
  const what = writes === 0 ? 'a heartbeat' : writes === 1 ? 'a write' : `${writes} writes`;
  if (!reachesNode)
    return `${leader} sends ${what} to ${receivers[peers]}; n1 is partitioned and receives nothing.`;
  return `${leader} sends ${what} to n1 and to ${receivers[peers]}.`;
}

function describeMembers({ voters, learners = [], half, peers = 'all' }: StepOf<'members'>): string {
  const to = `${listed(voters)}${learners.length === 0 ? '' : `, with ${listed(learners)} as ${learners.length === 1 ? 'a learner' : 'learners'}`}`;
  return half === true
    ? `The peers start changing the voters to ${to}, and stop in the joint configuration.`
    : `The leader changes the voters to ${to}${peers === 'all' ? '' : ', but not every peer receives the change'}.`;
}

function describeElection({ by, against = [], late = [] }: StepOf<'elect'>): string {
  const votes = by.length === 0 ? 'no vote' : `the ${by.length === 1 ? 'vote' : 'votes'} of ${listed(by)}`;
  const refused =
    against.length === 0 ? '' : `; ${listed(against)} ${against.length === 1 ? 'refuses' : 'refuse'}`;
  const delayed =
    late.length === 0
      ? ''
      : ` The vote and pre-vote responses of ${listed(late)} are delayed until n1 next requests votes.`;
  return `n1 starts an election and gets ${votes}${refused}.${delayed}`;
}

function describeLinks({ to, beats = [], hears: inbound = [], late = [] }: StepOf<'connect'>): string {
  const cutOff = inbound.length === 0 ? 'n1 is partitioned from all peers' : 'n1 can reach no peer';
  const entries = to.length === 0 ? cutOff : `n1 can reach only ${listed(to)}`;
  const heartbeats = beats.length === 0 ? '' : `, but its heartbeats still reach ${listed(beats)}`;
  const exception = inbound.length === 0 ? '' : `, and n1 still receives messages from ${listed(inbound)}`;
  const delayed =
    late.length === 0
      ? ''
      : ` The append responses of ${listed(late)} are delayed until the links change again.`;
  return `${entries}${heartbeats}${exception}.${delayed}`;
}
