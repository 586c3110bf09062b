/** Runs a scenario with separate clocks, and shrinks it to the lines that its harm needs. */
import { worstFirst } from '../../check/rules/impacts.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Action } from '../../scenario/actions/action.ts';
import { type Scenario, linesOf } from '../../scenario/scenario.ts';
import { isAfter, topicOf, upToTopic, raftTopics, serviceTopics } from '../../scenario/topics.ts';
import { listShrinker, type ShrinkerOptions } from '../../search/shrinker.ts';
import { describeRun, describedActions } from '../clocked/describe-run.ts';
import { impactOfHarm, isSameHarm, type Harm } from '../clocked/harm.ts';
import type { ClockedRun } from '../clocked/run-clocked.ts';
import { buildRecording, withMark } from '../../explain/marks/build-recording.ts';
import { sourcesOf } from '../../explain/marks/source-lines.ts';
import { locationOf } from '../../explain/marks/action.ts';
import { crashActions, deadlockActions } from '../../explain/marks/locate-failure.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { nextTurn } from '../world/virtual-time.ts';
import { shrinkWorkMax, type Counterexample, type HarmOfTopic, type Trial } from './counterexample.ts';
import { runWithSnapshot } from './service-snapshots.ts';
import { similarScenarios, withSeeds } from './similar-scenarios.ts';
import { layerOf, type Layer } from './layer.ts';
import { markHarm } from './mark-harm.ts';
import { markService } from './service-marks/mark-service.ts';

type HarmfulRun = ClockedRun & { readonly harm: Harm };

/** Scales the limits of a stall in reruns of a known harm, which would otherwise spend most of their work waiting. */
const shortTimeouts = 0.12;
/** The same for the recording of a service, in which a slow clerk must have the time to try each server. */
const clerkTimeouts = 0.4;

/** On real nodes, a shorter scenario that has failed only once may have been lucky with their timeouts. */
const realFailuresInARow = 3;

export async function scenarioTrial(
  simulator: ClockedSimulator,
  scenario: Scenario,
  signal: AbortSignal,
): Promise<Trial> {
  const run = await runWithSnapshot(simulator, scenario);
  return {
    ...run,
    async shrink(harm, isKnown, layer) {
      const rerun: Rerun = async (smaller, timeoutFactor) => {
        await nextTurn();
        return signal.aborted ? undefined : simulator.runClocked(smaller, { timeoutFactor });
      };
      const { lanes = 1, isRepeatable = true } = simulator;
      const shrinking = { lanes, failuresInARow: isRepeatable ? 1 : realFailuresInARow };
      let smallest: HarmfulRun = { ...run, harm };
      const found = (): HarmOfTopic => ({ harm: smallest.harm, needs: topicOf(upToHarm(smallest)) });
      // A bug of the Raft that needs no snapshot must not move one of the service to the earlier part.
      const hasSameCause: Cause = async (other) =>
        layer !== 'service' || (await layerOf(simulator, other.scenario, other.harm)).layer === layer;
      if (harm.kind === 'stale-read') smallest = await removeReads(smallest, rerun);
      if (!isKnown(found())) smallest = await removeTopics(smallest, rerun, hasSameCause);
      if (!isKnown(found())) smallest = await removeLines(smallest, rerun, hasSameCause, shrinking);
      const isRepeat = isKnown(found());
      return {
        ...found(),
        isRepeat,
        scenario: upToHarm(smallest),
        explain: (atFault) => counterexampleOf(simulator, smallest, atFault, isRepeat),
      };
    },
  };
}

export async function counterexampleOf(
  simulator: ClockedSimulator,
  run: HarmfulRun,
  layer: Layer | undefined,
  isRepeat = false,
): Promise<Counterexample> {
  const scenario = upToHarm(run);
  const replay =
    isRepeat || simulator.sources === undefined ? undefined : await recordedReplay(simulator, run);
  const location = await locate(simulator, run, replay);
  return {
    isRepeat,
    scenario,
    harm: run.harm,
    needs: topicOf(scenario),
    events: describeRun(run),
    location,
    ...(replay && recordingOf(simulator, replay, location, layer)),
    logs: run.logs(),
  };
}

/** A line may succeed only because of the bug, so none is required of a node that is fixed. */
function upToHarm({ scenario, performed }: ClockedRun): Scenario {
  const canFail = (action: Action): boolean =>
    'node' in action || ['send', 'release', 'stall', 'resume', 'heal'].includes(action.kind);
  const actions = scenario.actions.slice(0, Math.max(1, performed.length));
  return scenarioFrom(
    scenario,
    actions.map((action) => (canFail(action) && !action.isOptional ? `try ${action.text}` : action.text)),
  );
}

/** Returns undefined if the recording changes the outcome, as when it makes a guest too slow. */
async function recordedReplay(simulator: ClockedSimulator, run: HarmfulRun): Promise<HarmfulRun | undefined> {
  // A cluster without progress repeats itself, so the start of the wait shows as much as all of it.
  const isWaiting = run.harm.kind === 'no-progress' && run.trace.deadlocks.length === 0;
  for (const timeoutFactor of isWaiting
    ? [run.scenario.clerks === undefined ? shortTimeouts : clerkTimeouts, 1]
    : [1]) {
    const replay = await simulator.runClocked(run.scenario, { recordsStacks: true, timeoutFactor });
    if (replay.harm?.kind === run.harm.kind && replay.performed.length === run.performed.length)
      return { ...replay, harm: run.harm };
  }
  return undefined;
}

function recordingOf(
  simulator: ClockedSimulator,
  run: HarmfulRun,
  location: SourceLocation | undefined,
  layer: Layer | undefined,
): { readonly recording: Recording; readonly positions: number[] } {
  const { trace, harm } = run;
  const whole = buildRecording(simulator.sources ?? [], trace.events);
  const { isRaftCode } = simulator;
  const mark =
    isRaftCode === undefined
      ? markHarm(whole, harm, trace.deadlocks[0], trace)
      : markService(whole, run, isRaftCode, layer);
  const at = mark?.at ?? (location && { file: location.file, line: location.line });
  const recording = withMark(whole, mark && { ...mark, at });
  const kept = new Set(recording.events.map(({ input }) => input));
  const positions = describedActions(run).map(
    ({ eventsBefore }) => trace.events.slice(0, eventsBefore).filter(({ input }) => kept.has(input)).length,
  );
  return { recording, positions: [0, ...positions] };
}

/** A crash and a deadlock have a line. Other harm shows long after its cause. */
async function locate(
  simulator: ClockedSimulator,
  run: HarmfulRun,
  replay: ClockedRun | undefined,
): Promise<SourceLocation | undefined> {
  const { scenario, harm } = run;
  // A service's lock may be held only because of another goroutine, which its mark finds.
  const isDeadlock = run.trace.deadlocks.length > 0 && scenario.clerks === undefined;
  if (simulator.sources === undefined || (harm.kind !== 'crash' && !isDeadlock)) return undefined;
  const { trace } =
    harm.at === undefined ? (replay ?? (await simulator.runClocked(scenario, { recordsStacks: true }))) : run;
  const sources = sourcesOf(simulator.sources);
  return [
    ...trace.crashes.flatMap((crash) =>
      crashActions(crash, trace, sources).map((action) => locationOf(action, crash.node, sources)),
    ),
    ...trace.deadlocks.flatMap((lock) =>
      deadlockActions(lock).map((action) => locationOf(action, lock.node, sources)),
    ),
  ][0];
}

/** Resolves with undefined after an interrupt. */
type Rerun = (scenario: Scenario, timeoutFactor: number) => Promise<ClockedRun | undefined>;

/** Says whether another run's harm may stand for the first one's. */
type Cause = (run: HarmfulRun) => Promise<boolean>;

/** A read also misses a write that is lost for good. The same run without its reads then shows that at its end. */
async function removeReads(first: HarmfulRun, rerun: Rerun): Promise<HarmfulRun> {
  const scenario = upToHarm(first);
  const others = scenario.actions.filter((action) => !('f' in action && action.f === 'read'));
  const run = await rerun(scenarioFrom(scenario, [...others.map(({ text }) => text), 'heal', 'converge']), 1);
  return run?.harm !== undefined && impactOfHarm[run.harm.kind].severity === 'data'
    ? { ...run, harm: run.harm }
    : first;
}

/** A run needs a topic only if nothing as bad happens without it. The bug may show in another way then, or later. */
async function removeTopics(first: HarmfulRun, rerun: Rerun, hasSameCause: Cause): Promise<HarmfulRun> {
  const isService = first.scenario.clerks !== undefined;
  let smallest = first;
  const firstAsBad = async (scenarios: readonly Scenario[]): Promise<HarmfulRun | undefined> => {
    for (const scenario of scenarios) {
      const run = await rerun(scenario, 1);
      if (run?.harm === undefined) continue;
      const harmful = { ...run, harm: run.harm };
      const isAsBad = worstFirst(impactOfHarm[run.harm.kind], impactOfHarm[smallest.harm.kind]) <= 0;
      if (isAsBad && (await hasSameCause(harmful))) return harmful;
    }
    return undefined;
  };
  for (const topic of (isService ? serviceTopics : raftTopics).toReversed()) {
    const scenario = upToHarm(smallest);
    if (!isAfter(topicOf(scenario), topic)) continue;
    const earlier = upToTopic(scenarioFrom(scenario, [...linesOf(scenario), 'converge']), topic);
    // A service's snapshots happen throughout a run, so without them all its timing differs.
    const run = await firstAsBad(
      isService ? [...withSeeds(earlier), ...similarScenarios(earlier)] : [earlier],
    );
    if (run === undefined) break;
    smallest = run;
  }
  return smallest;
}

/** Waiting for progress is what takes time, so only the result is confirmed with the whole limit. */
async function removeLines(
  first: HarmfulRun,
  rerun: Rerun,
  hasSameCause: Cause,
  options: Pick<ShrinkerOptions<unknown>, 'lanes' | 'failuresInARow'>,
): Promise<HarmfulRun> {
  const scenario = upToHarm(first);
  let work = 0;
  const stillFails = async (actions: readonly string[]): Promise<boolean> => {
    const run = await rerun(scenarioFrom(scenario, actions), shortTimeouts);
    work += run?.work ?? 0;
    return isSameHarm(first.harm, run?.harm);
  };
  const shrinker = listShrinker(linesOf(scenario), stillFails, {
    isSpent: () => work >= shrinkWorkMax,
    ...options,
  });
  // The last line shows the harm.
  await shrinker.removeChunks(
    (actions) => actions.slice(0, -1),
    (rest, actions) => [...rest, ...actions.slice(-1)],
  );
  for (const actions of shrinker.adopted) {
    const run = await rerun(scenarioFrom(scenario, actions), 1);
    if (run?.harm !== undefined && isSameHarm(first.harm, run.harm))
      return removeTopics({ ...run, harm: run.harm }, rerun, hasSameCause);
  }
  return first;
}
