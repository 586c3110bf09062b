/** The steps of a small test in words, for people who know Raft and not the lab. */
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../../check/words.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import type { Step, StepOf } from '../steps/steps.ts';

/** As far as the sentences of later steps need it. */
interface Situation {
  leader: NodeId | undefined;
  connected: readonly NodeId[] | undefined;
  /** The candidate that asked for the last vote. */
  candidate: NodeId | undefined;
}

export function describeSteps(steps: readonly Step[]): readonly string[] {
  const now: Situation = { leader: undefined, connected: undefined, candidate: undefined };
  return steps.map((step) => {
    // Somebody has to lead before there can be a write.
    const elected = step.do === 'append' && now.leader === undefined ? 'The others elect n2. ' : '';
    if (step.do === 'append') now.leader ??= 'n2';
    const words = `${elected}${sentence(step, now)}`;
    note(step, now);
    return words;
  });
}

function note(step: Step, now: Situation): void {
  if (step.do === 'lead') now.leader = step.peer;
  if (step.do === 'connect') now.connected = [...step.to, ...(step.hears ?? [])];
  if (step.do === 'ask') now.candidate = step.peer;
  if ((step.do === 'ask' && step.term !== 'old') || step.do === 'elect' || step.do === 'wait')
    now.leader = undefined;
}

function sentence(step: Step, { leader = 'the leader', connected, candidate }: Situation): string {
  switch (step.do) {
    case 'behind':
      return 'The others have a snapshot in the place of their first entries, and n1 has nothing yet.';
    case 'ask':
      if (step.term === 'same')
        return `${step.peer} asks n1 for its vote in the same term as ${candidate ?? 'the last candidate'}.`;
      return `${step.peer} asks n1 for its vote in ${step.term === 'old' ? 'an earlier' : 'a new'} term.`;
    case 'lead':
      return step.term === 'same'
        ? `The others elect ${step.peer} in the term of the last election, if they can.`
        : `The others elect ${step.peer}.`;
    case 'append':
      return append(step, leader, connected?.includes(leader) !== false);
    case 'repeat':
      return step.count === 0
        ? `A heartbeat of ${leader} arrives late: it refers to the entry ${step.back} before the last.`
        : `An append of ${leader} arrives at n1 again: ${step.count} of its last ${step.back} entries.`;
    case 'echo':
      return 'From now on the others send n1 much that it has, and each append arrives once more after the next one.';
    case 'late':
      return 'An append of the leader before arrives at n1 only now.';
    case 'elect':
      return elect(step);
    case 'members':
      return change(step);
    case 'install':
      return `${leader} sends n1 its snapshot, whatever n1 has.`;
    case 'connect':
      return connect(step);
    case 'write':
      return `${step.client === 2 ? 'Another client' : 'A client'} writes ${step.large === true ? 'a value of 60,000 characters to ' : ''}${step.key} at n1${meanwhile(step)}.`;
    case 'retry':
      return `The ${step.back === 0 ? 'last write' : 'last write but one'} is sent again, as the same request${meanwhile(step)}.`;
    case 'read':
      return `A client reads ${step.key} at n1${meanwhile(step)}.`;
    case 'swap':
      return `A client writes ${step.key} at n1 if it holds the last write${meanwhile(step)}.`;
    case 'transfer':
      return `n1 is asked to hand over to ${step.peer}${step.fails === true ? ', which does not take over' : ''}${meanwhile(step)}.`;
    case 'wait':
      return 'n1 hears nobody for longer than an election time-out.';
    case 'restart':
      return step.power === true
        ? 'n1 loses its power, and is started again.'
        : 'n1 is killed, and started again.';
    case 'stall':
      return 'The disk of n1 takes nothing any more.';
    case 'works':
      return 'The disk of n1 works again.';
    case 'sleep':
      return 'The process of n1 stands still. It goes on when only it can take the next step.';
    case 'snapshot':
      return 'n1 is asked to take a snapshot.';
    case 'question':
      return `n1 is asked a rule: ${caseNamed(step.name).says}`;
  }
}

const meanwhile = ({ open }: { readonly open?: true | undefined }): string =>
  open === true ? '; the next step begins before the answer' : '';

const receivers = { all: 'all others', most: 'all others but one', one: 'one of the others', none: 'nobody' };

/** @param isHeard false if the node is cut off from the leader */
function append({ writes, peers }: StepOf<'append'>, leader: NodeId, isHeard: boolean): string {
  const what = writes === 0 ? 'a heartbeat' : writes === 1 ? 'a write' : `${writes} writes`;
  if (!isHeard) return `${leader} sends ${what} to ${receivers[peers]}; n1 hears nothing of it.`;
  return `${leader} sends ${what} to n1, and to ${receivers[peers]}${peers === 'none' ? ' else' : ''}.`;
}

function change({ voters, learners = [], half, peers = 'all' }: StepOf<'members'>): string {
  const to = `${listed(voters)}${learners.length === 0 ? '' : `, with ${listed(learners)} as ${learners.length === 1 ? 'a learner' : 'learners'}`}`;
  return half === true
    ? `The others begin to change the voters to ${to}, and get no further than the joint configuration.`
    : `The leader changes the voters to ${to}${peers === 'all' ? '' : ', which few others hear'}.`;
}

function elect({ by, against = [], late = [] }: StepOf<'elect'>): string {
  const votes = by.length === 0 ? 'no vote' : `the ${by.length === 1 ? 'vote' : 'votes'} of ${listed(by)}`;
  const refused =
    against.length === 0 ? '' : `; ${listed(against)} ${against.length === 1 ? 'refuses' : 'refuse'}`;
  const delayed =
    late.length === 0
      ? ''
      : ` The answers of ${listed(late)}, also to its pre-vote, arrive when it asks for votes the next time.`;
  return `n1 calls an election, and gets ${votes}${refused}.${delayed}`;
}

function connect({ to, beats = [], hears = [], late = [] }: StepOf<'connect'>): string {
  const cutOff = hears.length === 0 ? 'n1 is cut off from all others' : 'Nobody hears n1 any more';
  const entries = to.length === 0 ? cutOff : `Only ${listed(to)} can be reached by n1`;
  const heartbeats = beats.length === 0 ? '' : `, but its heartbeats still reach ${listed(beats)}`;
  const exception = hears.length === 0 ? '' : `, and n1 still hears ${listed(hears)}`;
  const delayed =
    late.length === 0 ? '' : ` The answers of ${listed(late)} to its entries arrive when that changes.`;
  return `${entries}${heartbeats}${exception}.${delayed}`;
}
