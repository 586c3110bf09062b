/** Drawn steps, played to one real node: several tests at a time, until the time is over or one shows a mistake. */
import { conclude, withoutDiskFaults } from '../../support/check-outcome.ts';
import type { FuzzSummary } from '../runner/suite-result.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { generateSteps } from './generate-steps.ts';
import { shrink, type FailingSteps } from '../shrink/shrink.ts';
import { ruleOf, smallTest, type PlayedTest, type Reproducer } from '../reproducer/reproducer.ts';
import { sendsNoSnapshot, SmallTestRunner, type Opener, type Play } from '../steps/runner.ts';
import { describeSteps } from '../report/describe-steps.ts';

export interface FuzzOptions {
  /** The seed of the first play; later plays have the next numbers. */
  readonly firstSeed: number;
  /** The number of plays side by side. */
  readonly atATime: number;
  /** Given when the time is over, or by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Names the node in the small test. */
  readonly record: NodeRecord | undefined;
  /** Breaks the shrinking off as well. */
  readonly interrupted: AbortSignal;
}

export interface FuzzResult {
  readonly plays: FuzzSummary;
  /** The mistake as a small test. */
  readonly found: Reproducer | undefined;
}

interface Search extends Pick<FuzzSummary, 'undecided'> {
  /** What each play that passed has examined. */
  readonly passed: readonly Readonly<Record<string, number>>[];
  /** The first steps that showed a mistake. */
  readonly first: (PlayedTest & FailingSteps & { readonly seed: number }) | undefined;
}

/** More than drawn steps use up. */
const supply = { pairs: 25, requests: 40 };
const snapshotEntries = 8;
/** Some mistakes need an even number of voters. */
const evenIn = 2;
const shrinkMs = 60_000;
const seeds = 2 ** 32;

/** @throws NodeNotTestable if the node does not lead and commit among right peers */
export async function fuzz(nodes: Opener, options: FuzzOptions): Promise<FuzzResult> {
  const { atATime, record, interrupted } = options;
  await using runner = new SmallTestRunner(nodes, supply);
  const steadyPower = await runner.probeDisks();
  const { first, ...search } = await searchOn(runner, options, steadyPower === undefined);
  const skippedDiskSteps = steadyPower === undefined ? undefined : withoutDiskFaults(steadyPower);
  const plays = { ...summaryOf(search), skippedDiskSteps };
  if (first === undefined) return { plays, found: undefined };
  const { seed, voters } = first;
  const enough = AbortSignal.any([interrupted, AbortSignal.timeout(shrinkMs)]);
  const playSteps = (steps: PlayedTest['steps']): Promise<Play> =>
    runner.play({ voters, snapshotEntries, steps }, interrupted);
  // A mistake that shows now and then is one all the same.
  const shortest = (await shrink(first, { play: playSteps, atATime, enough })) ?? first;
  const { mistake, seen, conversation } = shortest.play;
  const expected = 'what a right node does in these steps';
  const steps = describeSteps(shortest.steps);
  const rule = ruleOf(first.play.mistake);
  return {
    plays: { ...plays, failure: { seed, rule, expected, seen, steps, conversation } },
    found: smallTest({ mistake, seen, voters, snapshotEntries, steps: shortest.steps, node: record }),
  };
}

/** The result of a search that found no mistake. */
export function summaryOf({ passed, undecided }: Omit<Search, 'first'>): FuzzSummary {
  const totals: Record<string, number> = {};
  for (const [kind, count] of passed.flatMap((examined) => Object.entries(examined)))
    totals[kind] = (totals[kind] ?? 0) + count;
  const [first] = undecided;
  const outcome = conclude(totals, {
    reason: `no sequence of steps ran to its end${first === undefined ? '' : ` (${first})`}`,
    remedy: 'Give --for more time, on an idle machine, and fix failed test cases first.',
  });
  return { held: passed.length, undecided, failure: undefined, ...outcome };
}

async function searchOn(
  runner: SmallTestRunner,
  { firstSeed, atATime, signal }: FuzzOptions,
  hasDiskFaults: boolean,
): Promise<Search> {
  const features = await runner.features();
  const found = new AbortController();
  const over = AbortSignal.any([signal, found.signal]);
  const undecided: string[] = [];
  const passed: Search['passed'][number][] = [];
  let begun = 0;
  let first: Search['first'];
  const isOver = (): boolean => over.aborted;
  const lane = async (): Promise<void> => {
    while (!isOver()) {
      const seed = (firstSeed + begun) % seeds;
      begun += 1;
      const steps = generateSteps(seed, features, hasDiskFaults);
      // The lab learns a snapshot among five voters.
      const isEven = seed % evenIn === 0 && steps[0]?.do !== 'behind';
      const test = { voters: isEven ? 4 : 5, snapshotEntries, steps };
      const whole = await runner.playSurely(test, over);
      const sendsNone = whole.outcome === 'undecided' && whole.why === sendsNoSnapshot;
      const play = sendsNone ? await runner.playSurely({ ...test, steps: steps.slice(1) }, over) : whole;
      if (play.outcome === 'kept') passed.push(play.examined);
      if (play.outcome === 'undecided' && !isOver()) undecided.push(`seed ${seed}: ${play.why}`);
      if (play.outcome !== 'broken' || first !== undefined) continue;
      first = { ...test, seed, play };
      found.abort();
    }
  };
  // An error in one lane ends the others.
  await Promise.all(Array.from({ length: atATime }, lane)).finally(() => found.abort());
  return { passed, undecided, first };
}
