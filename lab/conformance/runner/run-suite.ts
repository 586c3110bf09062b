/**
 * `raft-lab rules`: asks one real node every rule of Raft, several at a time, each on a disk of its own. The
 * caller runs the node as a process, in a container or in the simulator.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import { askUntilSure, holdAgainstNode, labKeepsUp, skippedCase, type CaseReport } from './run-case.ts';
import type { Commands } from '../harness/commands.ts';
import { IdleClusters, type OpenCluster } from './cluster-pool.ts';
import { inSpiteOfLoad, learnFrom, NodeNotTestable } from './learn-from.ts';
import { learnCommands } from '../harness/learn.ts';
import { withoutFeatures } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { questions } from '../cases/all-cases.ts';
import { usualSettings, type HarnessSettings } from '../harness/settings.ts';

export interface SuiteOptions {
  readonly open: OpenCluster;
  /** The questions of the paper by default. */
  readonly questions?: readonly TestCase[];
  /** The number of nodes that run at a time. */
  readonly atATime?: number;
  readonly signal?: AbortSignal;
  /**
   * Tells how often the lab has stood still. It then hears many messages at once, and perhaps not in the order in
   * which they were sent: a question that seems broken meanwhile is asked again, alone.
   */
  readonly standstills?: () => number;
  /** As in `LoneNode`. */
  readonly labSyncsWrites?: boolean | undefined;
}

/** So few entries that a snapshot is soon there. */
const learning: HarnessSettings = { ...usualSettings, snapshotEntries: 8 };
const knowsCommands = 'the lab knows the commands of n1';
/** If no more questions than these could not be set up side by side, ask them again one at a time. */
const askedAloneMax = 5;

/** Yields the answer to each question as it comes. Throws a `LabError` if the node cannot be asked. */
export async function* ask(options: SuiteOptions): AsyncGenerator<CaseReport> {
  const all = options.questions ?? questions;
  const { atATime = 1, standstills = () => 0, labSyncsWrites, signal } = options;
  const isInterrupted = (): boolean => signal?.aborted === true;
  await using clusters = new IdleClusters(options.open);
  const learnIn = (settings: HarnessSettings, wantsSnapshot: boolean): ReturnType<typeof learn> =>
    inSpiteOfLoad(
      () => clusters.use(settings, (cluster) => learn(cluster, settings, wantsSnapshot)),
      standstills,
    );
  const wantsSnapshot = all.some(({ needs }) => needs?.includes('snapshot') === true);
  const withSnapshot = wantsSnapshot ? await learnIn(learning, true).catch(ifNotAskable) : undefined;
  // If learning failed, try without a snapshot: a node with broken snapshots can be asked everything else.
  const lesson =
    (withSnapshot?.commands.obstacle === undefined ? withSnapshot : undefined) ??
    (await learnIn(usualSettings, false).catch(ifItRuns));
  const { features } = lesson;
  const commands = lesson.commands.hasOwnEntries
    ? { ...lesson.commands, snapshot: undefined }
    : lesson.commands;
  const isAsked = ({ needs = [] }: TestCase): boolean => needs.every((feature) => features.includes(feature));
  for (const question of all.filter((each) => !isAsked(each))) {
    const missing = (question.needs ?? []).filter((feature) => !features.includes(feature));
    const skip = withoutFeatures(missing);
    yield { question, ms: 0, conversation: [], ...skippedCase({ skip, skipCause: 'node' }) };
  }
  const servesWrites = !(lesson instanceof NodeNotTestable);
  const wanted = all.filter((each) => isAsked(each) && (servesWrites || each.withoutWrites === true));
  // The first question tells whether the lab can learn the node's commands, and so what the others are worth.
  const first = wanted.slice(0, 1);
  // Questions that need the same cluster follow each other, so that few clusters are made.
  const shapeOf = ({ cluster }: TestCase): string => JSON.stringify(cluster ?? {});
  const waiting = [
    ...first,
    ...wanted.slice(1).toSorted((one, other) => shapeOf(one).localeCompare(shapeOf(other))),
  ];
  const askNext = async (from: TestCase[], isAlone = atATime === 1): Promise<CaseReport | undefined> => {
    const question = isInterrupted() ? undefined : from.shift();
    if (question === undefined) return undefined;
    const isBound = commands.hasOwnEntries && question.needs?.includes('snapshot') === true;
    const settings = { ...(isBound ? learning : usualSettings), ...question.cluster };
    return clusters.use(settings, async (cluster) => {
      const own = isBound ? await snapshotIn(cluster, settings) : commands;
      const harness = { cluster, settings, commands: own, features, labSyncsWrites, signal };
      const answer = await askUntilSure(question, harness, standstills, isAlone).catch((error: unknown) => {
        if (!isInterrupted()) throw error;
      });
      // An interrupted test case has seen only a part of what the node does.
      return isInterrupted() ? undefined : (answer ?? undefined);
    });
  };
  /** A service that has entries of its own may name its members in a snapshot, by numbers that only one cluster has. */
  const bound = new WeakMap<Cluster, Promise<Commands>>();
  const snapshotIn = (cluster: Cluster, settings: HarnessSettings): Promise<Commands> => {
    const found =
      bound.get(cluster) ??
      inSpiteOfLoad(() => learn(cluster, settings, true), standstills)
        .catch(ifNotAskable)
        .then((own) => own?.commands ?? commands);
    bound.set(cluster, found);
    return found;
  };
  const again: TestCase[] = [];
  const notSetUp: CaseReport[] = [];
  for await (const answer of sideBySide(() => askNext(waiting), atATime))
    if (answer.outcome !== 'not-set-up' || atATime === 1) yield holdAgainstNode(answer);
    else if (answer.step === labKeepsUp) again.push(answer.question);
    else notSetUp.push(answer);
  // A busy machine keeps a few questions from being set up. If it is many, the cause is the node.
  if (notSetUp.length > askedAloneMax) yield* notSetUp.map(holdAgainstNode);
  else again.push(...notSetUp.map(({ question }) => question));
  for await (const answer of sideBySide(() => askNext(again, true), 1)) yield holdAgainstNode(answer);
  if (servesWrites) return;
  const { why: seen, wasBusy } = lesson;
  for (const question of all.filter((each) => isAsked(each) && !wanted.includes(each)))
    yield { question, ms: 0, conversation: [], outcome: 'not-set-up', step: knowsCommands, seen, wasBusy };
}

/** Keeps `count` calls of `next` going until one resolves with undefined, and yields the other results. */
async function* sideBySide<T>(next: () => Promise<T | undefined>, count: number): AsyncGenerator<T> {
  const going = new Map<number, Promise<{ readonly lane: number; readonly result: T | undefined }>>();
  const go = (lane: number): void => {
    const call = next().then((result) => ({ lane, result }));
    going.set(lane, call);
  };
  for (let lane = 0; lane < count; lane += 1) go(lane);
  try {
    while (going.size > 0) {
      const { lane, result } = await Promise.race(going.values());
      going.delete(lane);
      if (result === undefined) continue;
      go(lane);
      yield result;
    }
  } finally {
    await Promise.allSettled(going.values());
  }
}

async function learn(
  cluster: Cluster,
  settings: HarnessSettings,
  wantsSnapshot: boolean,
): Promise<{ readonly commands: Commands; readonly features: readonly Feature[] }> {
  return learnFrom(cluster, settings, async (harness) => {
    const { features } = harness;
    return {
      commands: await learnCommands(harness, wantsSnapshot && features.includes('snapshot')),
      features,
    };
  });
}

function ifNotAskable(error: unknown): undefined {
  if (!(error instanceof NodeNotTestable)) throw error;
}

/** A node that commits nothing can be asked about elections. */
function ifItRuns(error: unknown): NodeNotTestable {
  if (error instanceof NodeNotTestable && error.isRunning) return error;
  throw error;
}
