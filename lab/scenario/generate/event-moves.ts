/** What an episode can do at a protocol event. */
import type { EventName } from '../event-names.ts';
import { election, type EventWalk, type Lifetime } from './event-walk.ts';
import { faultMoves } from './fault-moves.ts';
import { membershipMove } from './membership-moves.ts';
import type { FaultMove, Move } from './move.ts';
import { requestMoves } from './request-moves.ts';

export interface EventMove extends Move {
  write(walk: EventWalk): void;
}

const roleChanges: readonly EventName[] = ['campaigns', 'is-elected', 'steps-down'];

const crashes = (['kill', 'power-cut'] as const).map((kind): EventMove => ({
  kinds: [kind],
  weight: kind === 'power-cut' ? 2 : 1,
  write(walk) {
    const { random, episode } = walk;
    const target = random.chance(0.1) ? 'all' : random.pick(['caller', 'callee', 'callee', walk.sender]);
    const restart = episode.begin(`${kind} ${target}`);
    if (target === 'all' || random.chance(0.75)) episode.add(restart);
    else walk.endAfter(restart, random.int(1, 3));
    if (target !== 'callee') walk.likely = election;
  },
}));

/** Delivers a request, or a copy of it, when its receiver has moved on. */
function lateRequest(walk: EventWalk, how: 'hold' | 'repeat'): void {
  const { random, rpc } = walk;
  walk.endAfter(
    walk.episode.begin(`${how} ${random.pick([1, 1, 2, 4])} ${rpc} from caller to callee`),
    random.pick<Lifetime>([1, 2, 4, 8, roleChanges, ['acknowledges'], ['votes'], ['installs-snapshot']]),
  );
}

/** Delivers a response later in the same term, or in another. */
function lateResponse(walk: EventWalk): void {
  const { random, rpc, episode } = walk;
  if (rpc === 'RequestVote') {
    const release = episode.begin(`hold ${random.pick([1, 4, 4])} RequestVote responses to caller`);
    episode.add(`wait caller ${random.pick([...roleChanges, 'campaigns'])} within 2 timeouts`, release);
    walk.likely = election;
    return;
  }
  walk.endAfter(
    walk.episode.begin(`hold ${random.pick([1, 1, 2])} ${rpc} responses from callee to caller`),
    random.pick<Lifetime>([1, 2, 4, 8, roleChanges, ['is-elected']]),
  );
}

/** Deposes the caller, and delivers its responses when it leads again. Chance alone would seldom elect it twice. */
function responseAfterReelection(walk: EventWalk): void {
  const { random, rpc, episode } = walk;
  const rivals = episode.name('voters except caller');
  const release = episode.begin(`hold ${rpc} responses to caller`);
  episode.sleep(0.05);
  walk.partition('isolate caller', 1);
  walk.reach('is-elected');
  if (random.chance(0.7)) walk.write();
  walk.heal();
  episode.sleep(0.5);
  const readmit = episode.begin(`drop RequestVote from ${rivals}`);
  walk.partition('isolate caller');
  walk.reach('is-elected', 3);
  if (random.chance(0.5)) walk.write();
  episode.add(release, readmit);
}

/** The moves that test the event's own RPC: whether it may arrive late, and whether its effect is durable. */
export const rpcMoves: readonly EventMove[] = [
  ...crashes,
  { kinds: ['message'], weight: 3, write: lateResponse },
  { kinds: ['message'], weight: 2, write: (walk) => lateRequest(walk, 'hold') },
  { kinds: ['message'], duplicates: true, write: (walk) => lateRequest(walk, 'repeat') },
];

const partitions: readonly EventMove[] = [
  {
    kinds: ['partition'],
    weight: 3,
    write(walk) {
      walk.partition('isolate caller');
      walk.likely = election;
    },
  },
  { kinds: ['partition'], weight: 2, write: (walk) => walk.partition('isolate callee') },
  {
    kinds: ['partition'],
    write(walk) {
      const { random } = walk;
      const [one, other] = random.sample(['caller', 'callee', 'all'], 2);
      const cut = `cut ${one} -> ${other}`;
      walk.partition(
        random.pick([
          cut,
          cut,
          'isolate caller from callee',
          'inject partition all shape=no-quorum cut=black-hole',
        ]),
      );
      if (random.chance(0.5)) walk.likely = election;
    },
  },
];

const otherMessages: readonly EventMove[] = [
  { kinds: ['message', 'partition'], write: responseAfterReelection },
  {
    kinds: ['message'],
    write(walk) {
      const { random, rpc } = walk;
      const messages = random.pick([
        `${rpc} from caller to callee`,
        `${rpc} responses from callee`,
        'AppendEntries entries from caller',
        'RequestVote from callee',
      ]);
      walk.endAfter(walk.episode.begin(`drop ${messages}`), random.int(1, 5));
    },
  },
  // Snapshots and votes are rare, so this fault waits for the next ones while the walk goes on.
  {
    kinds: ['message'],
    weight: 2,
    write(walk) {
      const { random } = walk;
      const how = `${random.pick(['hold', 'hold', 'drop'])} ${random.pick([1, 2, 4])}`;
      const rpc = random.pick(['InstallSnapshot', 'InstallSnapshot', 'RequestVote']);
      walk.endAfter(
        walk.episode.begin(`${how} ${rpc}${random.pick(['', ' responses'])}`),
        random.pick([3, 6, 12]),
      );
    },
  },
];

/** The nodes return, so that even a change which leaves a single voter does not end the messages. */
function leaveForAWhile(walk: EventWalk): void {
  const { episode, random } = walk;
  const nodes = [episode.name(random.pick(['leader', 'follower except leader']))];
  if (episode.limits.changesJointly && episode.voters > 2 && random.chance(0.6))
    nodes.push(episode.name(`follower except ${nodes.join(' ')}`));
  episode.add(`${random.pick(['remove', 'demote'])} ${nodes.join(' ')}`);
  for (const node of nodes) walk.endAfter(`add ${node}`, ['commits']);
  walk.likely = ['appends-configuration'];
}

const requests: readonly EventMove[] = [
  {
    kinds: ['burst'],
    write({ episode, random }) {
      const to = random.pick(['caller', 'caller', 'callee', 'all']);
      episode.add(`inject burst ${to} of=${random.pick(['read', 'write'])} count=${random.int(1, 4)}`);
    },
  },
  {
    kinds: ['snapshot'],
    write: ({ episode, random }) => episode.add(`snapshot ${random.pick(['caller', 'callee', 'all'])}`),
  },
  {
    kinds: ['transfer'],
    write(walk) {
      walk.episode.add('transfer callee once');
      walk.likely = election;
    },
  },
  {
    kinds: ['membership'],
    write(walk) {
      if (membershipMove.write(walk.episode) !== undefined) walk.likely = ['appends-configuration'];
    },
  },
  { kinds: ['membership'], needs: ['rejoin', 'learners'], write: leaveForAWhile },
];

const otherFaults: readonly FaultMove[] = [
  ...faultMoves,
  ...requestMoves.filter(({ kinds }) => kinds !== undefined),
];

/** A fault that needs no messages, such as a pause, a slow link or a disk fault. */
function anyFault(walk: EventWalk): void {
  const { episode, random } = walk;
  const possible = otherFaults.filter((move) => episode.allows(move));
  if (possible.length === 0) return;
  const [move, target, { active }] = [random.pick(possible), random.pick(['caller', 'callee']), episode];
  move.write(episode, target);
  const begun = episode.active.filter((fault) => !active.includes(fault));
  for (const { endedBy } of begun) walk.endAfter(endedBy, random.int(1, 4));
  episode.untrack(begun);
  if (move.hitsLeader ?? (move.isMild !== true && target === 'caller')) walk.likely = election;
}

export const eventMoves: readonly EventMove[] = [
  ...partitions,
  ...rpcMoves,
  ...otherMessages,
  ...requests,
  { write: anyFault },
];
