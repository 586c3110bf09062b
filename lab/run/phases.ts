/**
 * Leads a run through its phases: clients and faults, healing, recovery, and every key read once more with
 * each voter needed in turn.
 */
import { waitFactorMax } from '../support/overload.ts';
import { possibleVoters } from '../formats/history/configurations.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import { hasWritten, isClientEvent } from '../formats/history/operations.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import type { Pins } from './nemesis/pins.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { Clients } from './clients.ts';
import { finalReads } from './final-reads.ts';
import { NemesisRunner } from './nemesis-runner.ts';
import { Operator } from './operator.ts';
import type { Stage } from './stage.ts';
import { stillNodes } from './still-nodes.ts';

/**
 * Within this time a cluster must have its first leader, or the faults are skipped, and the missing leader is
 * reported.
 */
const firstLeaderWithinMs = 10_000;
/** How long a cluster was silent when it is first judged whether it serves nothing any more. */
const silentMsMin = 6_000;
const lookEveryMs = 500;
/** How long a node outside the configuration is watched. */
const watchMs = 2_500;

/** Decides during the run about clients and faults, in the place of a plan. */
export interface RunDriver {
  /**
   * Every node is up. Clients begin this workload when it resolves, which it does at once when the signal of
   * the stage is given.
   */
  begin(nemesis: NemesisRunner): Promise<Plan['workload']>;
  /**
   * Clients are at work. Resolves when none of its faults is in force any more: then the cluster is healed
   * and judged.
   */
  drive(): Promise<void>;
}

/** The settings of a run that its phases follow. */
export interface PhaseSettings {
  /** In a replay, the nodes that each step struck in the recorded run. */
  readonly pins?: Pins;
  /** In the place of the plan's schedule and workload, if a test drives the run by hand. */
  readonly conductor?: RunDriver;
  /** The needs of the plan, by name, that the history does not show yet: they have a second chance. */
  readonly lacking?: (history: readonly HistoryEvent[]) => readonly string[];
  /** Whether the history proves that the cluster serves nothing any more although it has to. */
  readonly isStuck?: (history: readonly HistoryEvent[]) => boolean;
}

export async function carryOut(
  stage: Stage,
  durationsMs: { start: number; run: number },
  { pins, conductor, lacking, isStuck }: PhaseSettings,
): Promise<void> {
  const { plan, recorder, observer, signal } = stage;
  const operator = new Operator(stage);
  const clients = new Clients(stage);
  const nemesis = new NemesisRunner(stage, { operator, clients }, pins);
  await stage.start();
  durationsMs.start = Math.round(recorder.timeNs() / 1e6);
  if (isOver(stage)) return;

  const resting = new AbortController();
  const watching = new AbortController();
  // A task beside the phases that throws has found a fault of the lab, and ends the run at once.
  const fail = (error: unknown): void => stage.stopWith(asLabError(error));
  const observing = observer.observe(watching.signal);
  observing.catch(fail);
  try {
    await stage.until(() => observer.leader !== null, firstLeaderWithinMs);
    const isLed = observer.leader !== null;
    const workload = (await conductor?.begin(nemesis)) ?? plan.workload;
    if (isStuck !== undefined && conductor === undefined)
      stopWhenStuck(stage, isStuck, resting.signal).catch(fail);
    const working = clients.work(workload, AbortSignal.any([signal, resting.signal]));
    working.catch(fail);
    try {
      if (isLed) {
        recorder.enter('faults');
        await (conductor?.drive() ?? Promise.all([nemesis.run(signal), stage.sleep(plan.durationMs)]));
        // A run of which the recorder has only the end was long enough for all of them.
        if (lacking !== undefined && recorder.hasAll && !isOver(stage))
          await nemesis.secondChances(() => lacking(recorder.events), signal);
      }
      recorder.enter('heal');
      await heal(stage);
      if (!isOver(stage)) {
        recorder.enter('recover');
        await awaitRecovery(stage);
      }
      if (!isOver(stage)) {
        await operator.settle();
        await watchOutsiders(stage);
      }
    } finally {
      resting.abort();
      await working;
    }
    if (!isOver(stage)) {
      await awaitQuiet(stage);
      recorder.enter('final-reads');
      await finalReads(stage, operator, clients);
    }
  } finally {
    recorder.enter('stop');
    durationsMs.run = Math.round(recorder.timeNs() / 1e6) - durationsMs.start;
    watching.abort();
    await observing;
    await quitStill(stage);
  }
}

/** The lab takes every node down from now on, and no end is blamed on a node any more. */
async function quitStill({ cluster, keeper, recorder }: Stage): Promise<void> {
  if (cluster.quit === undefined) return;
  const still = stillNodes(recorder.events, keeper.running, recorder.timeNs());
  // A node that does not end so is ended with the cluster, which says what went wrong.
  await Promise.allSettled(still.map(async (node) => cluster.quit?.(node)));
}

function isOver({ signal }: Stage): boolean {
  return signal.aborted;
}

/** Ends all faults: links are whole again and, unless the run is to end, every node runs. */
async function heal({ cluster, keeper, signal }: Stage): Promise<void> {
  await cluster.links.reset();
  if (signal.aborted) return;
  await Promise.all(
    keeper.started.map(async (node) => {
      if (keeper.state(node) === 'paused') await keeper.resume(node);
      if (keeper.state(node) === 'down') await keeper.start(node);
    }),
  );
  await cluster.atRest?.();
}

/**
 * Waits, while clients work, until a node leads and a write that began after the last heal was accepted. Once
 * the cluster has had its time and served nothing, the run ends: the next phases would show no more.
 */
async function awaitRecovery(stage: Stage): Promise<void> {
  const { plan, recorder, observer } = stage;
  const invoked = new Set<number>();
  const service = { accepted: false, served: false };
  recorder.onEvent((event) => {
    if (!isClientEvent(event)) return;
    if (event.type === 'invoke') invoked.add(event.process);
    service.served ||= event.type === 'ok';
    service.accepted ||= invoked.has(event.process) && hasWritten(event);
  });
  const hasTime = stage.fairTime(plan.recoverWithinMs, waitFactorMax * plan.recoverWithinMs);
  await stage.until(() => (service.accepted && observer.leader !== null) || !hasTime(), Infinity);
  if (!service.served && !isOver(stage)) stage.stopWith('the cluster served nothing after all was healed');
}

/**
 * Ends the run when the cluster has stopped serving for good. Steps that ask it for something would wait for
 * minutes.
 */
async function stopWhenStuck(
  stage: Stage,
  isStuck: (history: readonly HistoryEvent[]) => boolean,
  resting: AbortSignal,
): Promise<void> {
  const { recorder, clock } = stage;
  let servedNs = clock.nowNs();
  // To judge a history holds up the lab, and with it the measurement: so each time is twice as late as the last.
  let silentMs = silentMsMin;
  recorder.onEvent((event) => {
    if (!isClientEvent(event) || event.type !== 'ok') return;
    servedNs = clock.nowNs();
    silentMs = silentMsMin;
  });
  const signal = AbortSignal.any([stage.signal, resting]);
  while (!signal.aborted) {
    if (clock.nowNs() - servedNs >= silentMs * 1e6) {
      silentMs *= 2;
      if (isStuck(recorder.events)) stage.stopWith('the cluster served nothing any more');
    }
    await stage.sleep(lookEveryMs, signal);
  }
}

/**
 * Waits, with clients at rest, until every voter was asked and reports that it applied the highest commit that
 * any voter reports; at most as long as the plan allows. These answers serve to compare the voters' states.
 */
async function awaitQuiet(stage: Stage): Promise<void> {
  const { plan, configurations, keeper, observer } = stage;
  const restNs = stage.recorder.timeNs();
  await stage.until(() => {
    const statuses = possibleVoters(configurations.possible)
      .filter((voter) => keeper.isThere(voter))
      .map((voter) => observer.statusSince(voter, restNs));
    const highest = Math.max(...statuses.map((status) => status?.commitIndex ?? 0));
    // Nodes that report no indices have nothing to wait for.
    return statuses.every((status) => status !== undefined && (status.appliedIndex ?? highest) >= highest);
  }, plan.recoverWithinMs);
}

/**
 * If a node outside the configuration runs, clients work on for a while without faults: only then it shows
 * whether that node disturbs the others.
 */
async function watchOutsiders(stage: Stage): Promise<void> {
  const { possible } = stage.configurations;
  const isMember = (node: string): boolean =>
    possible.some(({ voters, learners }) => voters.includes(node) || learners.includes(node));
  if (!stage.keeper.running.every(isMember)) await stage.sleep(watchMs);
}

function asLabError(error: unknown): LabError {
  if (error instanceof LabError) return error;
  return new LabError('environment', `the lab itself failed: ${messageOf(error)}`, { cause: error });
}
