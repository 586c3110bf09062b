/** Runs a scenario with separate clocks, and shrinks it to the lines that its harm needs. */
import { worstFirst } from '../../check/rules/impacts.ts';
import {
  isAfter,
  topicOf,
  topics,
  upToTopic,
  type ClockedAction,
  type ClockedScenario,
} from '../../formats/plan/scenario/clocked.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { removeChunks } from '../../support/remove-chunks.ts';
import { describeRun } from '../clocked/describe-run.ts';
import { impactOfHarm, isSameHarm, type Harm } from '../clocked/harm.ts';
import { runClocked, type ClockedRun } from '../clocked/run-clocked.ts';
import { buildRecording, withMark } from '../incarnation/build-recording.ts';
import { sourcesOf } from '../incarnation/source-lines.ts';
import { locationOf } from '../locate/action.ts';
import { crashActions, deadlockActions } from '../locate/locate-failure.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { nextTurn } from '../world/virtual-time.ts';
import { shrinkWorkMax, type Counterexample, type Trial } from './counterexample.ts';
import { markHarm } from './mark-harm.ts';

type HarmfulRun = ClockedRun & { readonly harm: Harm };

const shortTimeouts = 0.12;

export function scenarioTrial(
  program: SimulatedProgram,
  scenario: ClockedScenario,
  signal: AbortSignal,
): Trial {
  const run = runClocked(program, scenario);
  return {
    ...run,
    async shrink(harm, isKnown) {
      const shrinker = new Shrinker(program, { ...run, harm }, signal);
      const isRepeat = (): boolean =>
        isKnown({ harm: shrinker.smallest.harm, needs: topicOf(shrinker.scenario) });
      if (!isRepeat()) await shrinker.removeTopics();
      if (!isRepeat()) await shrinker.removeLines();
      return counterexampleOf(program, shrinker.smallest, isRepeat());
    },
  };
}

export function counterexampleOf(
  program: SimulatedProgram,
  run: HarmfulRun,
  isRepeat = false,
): Counterexample {
  const scenario = upToHarm(run);
  const replay = isRepeat ? undefined : recordedReplay(program, run);
  const location = locate(program, run, replay);
  return {
    isRepeat,
    scenario,
    harm: run.harm,
    needs: topicOf(scenario),
    events: describeRun(run),
    location,
    ...(replay && recordingOf(program, replay, location)),
    logs: run.logs(),
  };
}

/** A line may succeed only because of the bug, so none is required of a node that is fixed. */
function upToHarm({ scenario, performed }: ClockedRun): ClockedScenario {
  const canFail = (action: ClockedAction): boolean =>
    'peers' in action || ['send', 'release'].includes(action.kind);
  const actions = scenario.actions.slice(0, Math.max(1, performed.length));
  return { ...scenario, actions: actions.map((action) => ({ ...action, isOptional: canFail(action) })) };
}

/** Returns undefined if the recording changes the outcome, as when it makes a guest too slow. */
function recordedReplay(program: SimulatedProgram, run: HarmfulRun): HarmfulRun | undefined {
  // A cluster without progress repeats itself, so the start of the wait shows as much as all of it.
  const isWaiting = run.harm.kind === 'no-progress' && run.trace.deadlocks.length === 0;
  for (const timeoutFactor of isWaiting ? [shortTimeouts, 1] : [1]) {
    const replay = runClocked(program, run.scenario, { recordsStacks: true, timeoutFactor });
    if (replay.harm?.kind === run.harm.kind && replay.performed.length === run.performed.length)
      return { ...replay, harm: run.harm };
  }
  return undefined;
}

function recordingOf(
  program: SimulatedProgram,
  { trace, harm, performed }: HarmfulRun,
  location: SourceLocation | undefined,
): { readonly recording: Recording; readonly positions: number[] } {
  const whole = buildRecording(program.sources ?? [], trace.events);
  const mark = markHarm(whole.events, harm, trace.deadlocks[0]);
  const at = mark?.at ?? (location && { file: location.file, line: location.line });
  const recording = withMark(whole, mark && { ...mark, at });
  const kept = new Set(recording.events.map(({ input }) => input));
  const positions = performed.map(
    ({ eventsBefore }) => trace.events.slice(0, eventsBefore).filter(({ input }) => kept.has(input)).length,
  );
  return { recording, positions: [0, ...positions] };
}

/** A crash and a deadlock have a line. Other harm shows long after its cause. */
function locate(
  program: SimulatedProgram,
  run: HarmfulRun,
  replay: ClockedRun | undefined,
): SourceLocation | undefined {
  const { scenario, harm } = run;
  if (harm.kind !== 'crash' && run.trace.deadlocks.length === 0) return undefined;
  const { trace } =
    harm.at === undefined ? (replay ?? runClocked(program, scenario, { recordsStacks: true })) : run;
  const sources = sourcesOf(program.sources ?? []);
  return [
    ...trace.crashes.flatMap((crash) =>
      crashActions(crash, trace, sources).map((action) => locationOf(action, crash.node, sources)),
    ),
    ...trace.deadlocks.flatMap((lock) =>
      deadlockActions(lock).map((action) => locationOf(action, lock.node, sources)),
    ),
  ][0];
}

class Shrinker {
  smallest: HarmfulRun;
  readonly #program: SimulatedProgram;
  readonly #signal: AbortSignal;
  readonly #tried = new Set<string>();
  #work = 0;

  constructor(program: SimulatedProgram, first: HarmfulRun, signal: AbortSignal) {
    this.#program = program;
    this.smallest = first;
    this.#signal = signal;
  }

  get scenario(): ClockedScenario {
    return upToHarm(this.smallest);
  }

  /** A run needs a topic only if nothing as bad happens without it. The bug may show in another way then, or later. */
  async removeTopics(): Promise<void> {
    const isAsBad = ({ kind }: Harm): boolean =>
      worstFirst(impactOfHarm[kind], impactOfHarm[this.smallest.harm.kind]) <= 0;
    for (const topic of topics.toReversed()) {
      if (!isAfter(topicOf(this.scenario), topic)) continue;
      const actions: ClockedAction[] = [...this.scenario.actions, { kind: 'converge' }];
      if (!(await this.#adopt(upToTopic({ ...this.scenario, actions }, topic), isAsBad))) return;
    }
  }

  /** Waiting for progress is what takes time, so only the result is confirmed with the whole limit. */
  async removeLines(): Promise<void> {
    const first = this.smallest;
    const workMax = this.#work + shrinkWorkMax;
    const isSame = (harm: Harm): boolean => isSameHarm(harm, first.harm);
    const candidates: ClockedScenario[] = [];
    // The last line shows the harm.
    const { actions, ...settings } = this.scenario;
    await removeChunks(actions.slice(0, -1), async (rest) => {
      const scenario = { ...settings, actions: [...rest, ...actions.slice(-1)] };
      const run = this.#work < workMax ? await this.#run(scenario, shortTimeouts) : undefined;
      const stillFails = run !== undefined && isSame(run.harm);
      if (stillFails) candidates.unshift(scenario);
      return stillFails;
    });
    for (const scenario of candidates) if (await this.#adopt(scenario, isSame)) break;
    await this.removeTopics();
  }

  async #adopt(scenario: ClockedScenario, counts: (harm: Harm) => boolean): Promise<boolean> {
    const run = await this.#run(scenario, 1);
    if (run === undefined || !counts(run.harm)) return false;
    this.smallest = run;
    return true;
  }

  async #run(scenario: ClockedScenario, timeoutFactor: number): Promise<HarmfulRun | undefined> {
    const key = JSON.stringify([scenario, timeoutFactor]);
    await nextTurn();
    if (this.#tried.has(key) || this.#signal.aborted) return undefined;
    this.#tried.add(key);
    const run = runClocked(this.#program, scenario, { timeoutFactor });
    this.#work += run.work;
    return run.harm && { ...run, harm: run.harm };
  }
}
