/** Lets the node lead once, and keeps what its peers need to play their part: its entries and its snapshot. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import type { Commands, LearnedWrite } from '../harness/commands.ts';
import { learnFrom } from '../runner/learn-from.ts';
import { hasPrepared, learnCommands, learnFirst, learnWrite } from '../harness/learn.ts';
import type { HarnessSettings } from '../harness/settings.ts';
import type { Step } from './steps.ts';

export interface Lesson extends Commands {
  readonly features: readonly Feature[];
  /**
   * Each entry is used once, and in this order, since a node may number its commands. The last ones write `z`,
   * which no step reads.
   */
  readonly writes: readonly LearnedWrite[];
  /** Long enough for an answer that needs one round to the peers, on this machine. */
  readonly paceMs: number;
}

/** A leader of the peers may have to be elected twice before its last write. */
const lastWrites = 2;
const paceRounds = 4;
const paceMsMin = 60;
const paceMsMax = 400;

/** What one play can use up. */
export interface Supply {
  /** Writes of the peers to each register. */
  readonly pairs: number;
  /** Requests of clients to the node. */
  readonly requests: number;
}

/** The requests of the end. */
const lastRequests = 6;
const skippedAtATime = 10;

export function supplyFor(steps: readonly Step[]): Supply {
  const count = (...names: readonly Step['do'][]): number =>
    steps.filter((step) => names.includes(step.do)).length;
  const appended = steps.reduce((sum, step) => sum + (step.do === 'append' ? step.writes : 0), 0);
  return {
    pairs: appended + count('late', 'members'),
    requests: count('write', 'retry', 'read', 'swap', 'snapshot') + lastRequests,
  };
}

/** @throws NodeNotTestable if the node does not lead and commit among right peers */
export function teach(
  cluster: Cluster,
  settings: HarnessSettings,
  { pairs, requests }: Supply,
  wantsSnapshot: boolean,
): Promise<Lesson> {
  return learnFrom(cluster, settings, async (harness) => {
    const { features } = harness;
    const { first, snapshot, hasOwnEntries } =
      wantsSnapshot && features.includes('snapshot')
        ? await learnCommands(harness, true)
        : { first: await learnFirst(harness), snapshot: undefined, hasOwnEntries: hasPrepared(harness) };
    // A node may number its commands. In the test it must not take one of a peer for its own.
    for (let skipped = 0; skipped < requests; skipped += skippedAtATime)
      await Promise.all(Array.from({ length: skippedAtATime }, () => harness.commit('z', 'skipped')));
    const hasAll = (): boolean => harness.peers.has('n2', harness.peers.latestLog.last.index);
    await harness.time.until('all is sent to the followers', hasAll);
    const writes: LearnedWrite[] = [];
    const roundsMs: number[] = [];
    for (let at = 0; at < 2 * pairs + lastWrites; at += 1) {
      const key = at >= 2 * pairs ? 'z' : at % 2 === 0 ? 'x' : 'y';
      const beganMs = harness.time.nowMs;
      writes.push(await learnWrite(harness, { key, value: `${key}-${at + 1}` }));
      roundsMs.push(harness.time.nowMs - beganMs);
    }
    const slowMs = roundsMs.toSorted((one, other) => one - other)[Math.floor(0.9 * roundsMs.length)] ?? 0;
    const paceMs = Math.min(paceMsMax, Math.max(paceMsMin, paceRounds * slowMs));
    const basics = { first, hasOwnEntries, writes, paceMs };
    // Its snapshots may name members of this cluster alone, and only some changes of members fit into its entries.
    const playable = features.filter((one) => one !== 'snapshot' && one !== 'membership');
    if (hasOwnEntries) return { ...basics, features: playable, snapshot: undefined };
    return { ...basics, features, snapshot };
  });
}
