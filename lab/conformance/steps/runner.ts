/** Plays small tests, each to a fresh node with an empty disk. */
import type { Examined, Skip } from '../../support/check-outcome.ts';
import type { Feature } from '../../formats/history/features.ts';
import { usage } from '../../support/lab-error.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { IdleClusters, type OpenCluster } from '../runner/cluster-pool.ts';
import { inSpiteOfLoad, NodeNotTestable } from '../runner/learn-from.ts';
import { RuleBreach, isSilence, NotSetUp, Skipped } from '../harness/outcome.ts';
import { usualSettings, type HarnessSettings } from '../harness/settings.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import { conclude } from './check-liveness.ts';
import { teach, type Lesson, type Supply } from './lesson.ts';
import { Player } from './step-executor.ts';
import { ProvedMistake } from './proved-mistake.ts';
import type { Mistake, PlayedTest } from '../reproducer/reproducer.ts';
import { missingFeature, needsPowerCuts, type Step } from './steps.ts';

export type Play = { readonly ms: number; readonly conversation: readonly TranscriptEntry[] } & (
  | { readonly outcome: 'kept'; readonly examined: Examined }
  | {
      readonly outcome: 'broken';
      readonly mistake: Mistake;
      readonly seen: string;
      /** The number of steps after which it showed; one more than there are for the end. */
      readonly steps: number;
      /** Whether the order in which the lab heard the messages does not matter. */
      readonly isProved: boolean;
    }
  | {
      readonly outcome: 'undecided';
      readonly why: string;
      /** Given if a part of the test could not run at all, so that another try would end the same. */
      readonly skipped?: Skip;
    }
);

export function skippedPlay(skipped: Skip) {
  return { outcome: 'undecided', why: skipped.reason, skipped } as const;
}

/** Leaders without a majority may lead on until the longest of them, and their leases end with the shortest. */
const electionMs = [300, 600] as const;
/** So few that a snapshot is soon there, and so many that there is none: it may be at fault. */
const learningEntries = { withSnapshot: 8, without: 10_000 };

/** A node may be too broken to commit many writes in a row, and show its mistake all the same. */
const fewWrites: Supply = { pairs: 3, requests: 10 };

interface LessonSoFar {
  readonly lesson: Lesson;
  /** Whether it has the whole supply. */
  readonly isWhole: boolean;
}

/** Opens clusters of which one node runs: `LoneNodes`, or the simulator. */
export interface Opener {
  readonly open: OpenCluster;
  /** How often the lab has stood still. */
  readonly standstills?: number;
  /** As in `LoneNode`. */
  readonly labSyncsWrites?: boolean | undefined;
}

/** Why no test can begin with one. */
export const sendsNoSnapshot = 'the node sends no snapshot';
/** A test stays open if the lab stands still so often while it is played. */
const stallsMax = 5;

export class SmallTestRunner implements AsyncDisposable {
  readonly #opener: Opener;
  readonly #clusters: IdleClusters;
  readonly #supply: Supply;
  /** Why the disks here cannot lose their power, as far as a test has tried. */
  steadyPower: string | undefined;
  /** By the number of voters, since a snapshot has them in it. */
  readonly #lessons = new Map<string, Promise<LessonSoFar>>();

  /** @param supply enough for the longest test */
  constructor(opener: Opener, supply: Supply) {
    this.#opener = opener;
    this.#clusters = new IdleClusters((settings) => opener.open(settings));
    this.#supply = supply;
  }

  /**
   * @param signal breaks the play off
   * @throws NodeNotTestable if the node does not even lead and commit among right peers
   * @throws LabError `usage` if the node has no feature for a step
   */
  async play({ voters, snapshotEntries, steps }: PlayedTest, signal?: AbortSignal): Promise<Play> {
    const powerCuts = needsPowerCuts(steps);
    const settings: HarnessSettings = { voters, electionMs, snapshotEntries, powerCuts };
    const wantsSnapshot = steps[0]?.do === 'behind';
    const { lesson, isWhole } = await this.#teach(voters, wantsSnapshot);
    requireFeatures(steps, lesson);
    if (wantsSnapshot && lesson.snapshot === undefined)
      return { ms: 0, conversation: [], outcome: 'undecided', why: sendsNoSnapshot };
    for (let doubts = 0; doubts < stallsMax; doubts += 1) {
      const before = this.#opener.standstills;
      const play = await this.#clusters.use(settings, (cluster) => {
        if (powerCuts) this.steadyPower = cluster.steadyPower;
        const { labSyncsWrites } = this.#opener;
        return playOnce({ cluster, settings, labSyncsWrites }, lesson, steps, signal);
      });
      if (play.outcome === 'kept' && !isWhole)
        return undecided(play, 'n1 commits too few writes in a row to play its peers');
      // The lab then hears many messages at once, and perhaps not in the order in which they were sent.
      if (play.outcome !== 'broken' || play.isProved || this.#opener.standstills === before) return play;
    }
    return { ms: 0, conversation: [], outcome: 'undecided', why: 'the lab stood still each time' };
  }

  /** As `play`. A mistake that one play does not prove has to show in a second one. */
  async playSurely(test: PlayedTest, signal?: AbortSignal): Promise<Play> {
    const first = await this.play(test, signal);
    if (first.outcome !== 'broken' || first.isProved) return first;
    const second = await this.play(test, signal);
    if (second.outcome !== 'kept') return second;
    return undecided(second, `it showed only once that ${first.seen}`);
  }

  /** Why disks cannot fail on this machine; undefined if they can. */
  async probeDisks(): Promise<string | undefined> {
    const settings = { ...usualSettings, powerCuts: true };
    return this.#clusters.use(settings, ({ steadyPower }) => Promise.resolve(steadyPower));
  }

  /** The features that the node lists in its status. */
  async features(): Promise<readonly Feature[]> {
    return (await this.#teach(usualSettings.voters, false)).lesson.features;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#clusters[Symbol.asyncDispose]();
  }

  #teach(voters: number, wantsSnapshot: boolean): Promise<LessonSoFar> {
    const settings: HarnessSettings = {
      ...{ voters, electionMs, powerCuts: false },
      snapshotEntries: wantsSnapshot ? learningEntries.withSnapshot : learningEntries.without,
    };
    const name = `${voters} ${wantsSnapshot}`;
    const teachNew = async (supply: Supply, isWhole: boolean): Promise<LessonSoFar> => ({
      lesson: await inSpiteOfLoad(
        () => this.#clusters.use(settings, (cluster) => teach(cluster, settings, supply, wantsSnapshot)),
        () => this.#opener.standstills ?? 0,
      ),
      isWhole,
    });
    const learning =
      this.#lessons.get(name) ??
      teachNew(this.#supply, true).catch((error: unknown) => {
        if (!(error instanceof NodeNotTestable)) throw error;
        // A node with broken snapshots can still be played all steps that need none.
        if (wantsSnapshot) return this.#teach(voters, false);
        return teachNew(fewWrites, false);
      });
    this.#lessons.set(name, learning);
    return learning;
  }
}

function undecided({ ms, conversation }: Play, why: string): Play {
  return { ms, conversation, outcome: 'undecided', why };
}

function requireFeatures(steps: readonly Step[], { features }: Lesson): void {
  for (const [at, step] of steps.entries()) {
    const feature = missingFeature(step, features);
    if (feature !== undefined)
      throw usage(
        `step ${at + 1} ("${step.do}") needs the feature "${feature}", which the node does not list in /status.`,
      );
  }
}

async function playOnce(
  options: Omit<HarnessOptions, 'commands' | 'features'>,
  lesson: Lesson,
  steps: readonly Step[],
  signal?: AbortSignal,
): Promise<Play> {
  await using harness = new Harness({ ...options, commands: lesson, features: lesson.features, signal });
  const player = new Player(harness, lesson);
  let taken = 0;
  const ended = (): Pick<Play, 'ms' | 'conversation'> => ({
    ms: Math.round(harness.time.nowMs),
    conversation: harness.judge.conversation.lines.filter(({ atMs }) => atMs <= player.provedMs),
  });
  try {
    signal?.throwIfAborted();
    await player.begin();
    for (const step of steps) {
      taken += 1;
      await player.take(step, taken);
    }
    taken += 1;
    await conclude(player);
    harness.judge.throwBreach();
    const examined = harness.evidence.conclude();
    if (examined instanceof Skipped) return { ...ended(), ...skippedPlay(examined.skip) };
    return { ...ended(), outcome: 'kept', examined };
  } catch (error) {
    const cause = harness.judge.causeOf(error);
    if (cause instanceof RuleBreach) {
      const isProved = cause instanceof ProvedMistake;
      // A line that is none of docs/rpc.md breaks no rule of Raft.
      const mistake = isProved ? cause.mistake : (cause.rule ?? 'messages');
      return { ...ended(), outcome: 'broken', mistake, seen: cause.seen, steps: taken, isProved };
    }
    if (signal?.aborted === true) return { ...ended(), outcome: 'undecided', why: 'it was broken off' };
    if (cause instanceof NotSetUp || isSilence(cause))
      return { ...ended(), outcome: 'undecided', why: cause.message };
    throw cause;
  }
}
