/** Runs one plan in virtual time, shrinks and explains its failure, and stores the run like that of a real cluster. */
import { shrinkPlan, violationOf } from '../simulator/shrink-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import type { SeedResult } from '../simulator/seed-result.ts';
import type {
  SimulatedRun,
  SimulationRequest,
  Simulator,
  SourceOptions,
  RunMode,
} from '../simulator/simulator.ts';
import { LabError } from '../../support/lab-error.ts';
import type { CheckedRun, StageResult } from '../../stages/result.ts';
import { planOfFailedScenario } from '../../stages/shrink/failed-scenario-plan.ts';
import { ShrinkBudget } from './shrink-budget.ts';
import { shrinkInSimulator } from './shrink-in-simulator.ts';
import { interrupted, type StageContext } from '../../stages/stage.ts';
import type { SimulatedInfo, EvidenceSink } from './store.ts';
import { explainsKind, failureKind } from '../../stages/shrink/failure-kind.ts';
import { isShrunkPlan } from '../../formats/plan/scenario/shrunk.ts';
import { shrunkRunFolder } from '../../results/report/failed-scenario.ts';
import { withScreenOf } from '../../stages/findings.ts';

export interface Simulation {
  readonly simulator: Simulator;
  readonly store: EvidenceSink;
}

export interface SimulatedRunOptions
  extends
    Omit<SimulatedInfo, 'details'>,
    Pick<RunInfo, 'notes' | 'search' | 'shrunkScenario'>,
    Pick<SourceOptions, 'shrink'> {
  /** Receives a line with the digest of the run, which is the same in every replay. */
  readonly onDigest?: (line: string) => void;
  /** Set for a plan that the user gave, whose faults all stay. */
  readonly keepsPlan?: boolean;
  /** The result that a search got for the same plan. */
  readonly first?: Pick<SeedResult, 'verdict' | 'digest'>;
}

export async function simulatedRunStage(
  { simulator, store }: Simulation,
  context: StageContext,
  plan: Plan,
  options: SimulatedRunOptions,
): Promise<StageResult<CheckedRun>> {
  const { signal, expected, onProgress } = context;
  const { mode, shrink, keepsPlan, first, search } = options;
  const request = { plan, mode, expected, signal };
  const whole = await runWhole(simulator, request, first?.verdict === 'fail' ? first.digest : undefined);
  let run = whole;
  let { shrunkScenario } = options;
  if (shrink && keepsPlan !== true && whole.judgement.verdict === 'fail') {
    if (search !== undefined)
      context.logLine?.(`Seed ${plan.seed} failed: ${buildStory(whole.judgement)?.headline.en}`);
    onProgress?.(`Seed ${plan.seed} failed. Searching for the faults that it needs; Ctrl-C skips this.`);
    const budget = new ShrinkBudget(simulator);
    run = await shrinkPlan(whole, (smaller) => budget.run({ ...request, plan: smaller }), {
      signal,
      runsMax: simulator.shrinkRunsMax,
      isSpent: budget.isSpent,
    });
    shrunkScenario = await shrinkInSimulator(simulator, context, { ...run, mode }, budget);
    if ('text' in shrunkScenario) {
      const shortest = await simulator.run({
        ...request,
        plan: planOfFailedScenario(shrunkScenario.text, plan),
      });
      // The report explains the shortest run, unless another of its failures would come first.
      if (
        !signal.aborted &&
        shortest.plan.seed === plan.seed &&
        violationOf(shortest.judgement) === violationOf(run.judgement)
      )
        run = shortest;
    }
  }
  const explained = await run.explain({ shrink, signal, onProgress });
  const notes = [
    ...(options.notes ?? []),
    ...(explained.notes ?? []),
    ...(run === whole || isShrunkPlan(run.plan)
      ? []
      : ['The lab has shortened this run, by leaving out faults that the failure does not need.']),
  ];
  options.onDigest?.(`seed ${plan.seed}, digest ${run.digest}: ${run.judgement.verdict}`);
  const saved = await store.saveRun(context, run, {
    ...options,
    details: { ...explained, search, notes, shrunkScenario },
  });
  return explainedByShrunkRun({ simulator, store }, context, saved, mode);
}

/** Runs the shrunk scenario of a stored run, unless that is the run itself, and shows its failure instead. */
export async function explainedByShrunkRun(
  { simulator, store }: Simulation,
  context: StageContext,
  saved: StageResult<CheckedRun>,
  mode: RunMode,
): Promise<StageResult<CheckedRun>> {
  const { signal, expected } = context;
  const {
    judgement,
    info: { runId, shrunkScenario },
  } = saved.evidence;
  if (shrunkScenario === undefined || 'reason' in shrunkScenario || isShrunkPlan(judgement.facts.plan))
    return saved;
  const plan = planOfFailedScenario(shrunkScenario.text, judgement.facts.plan);
  if (!isShrunkPlan(plan)) return saved;
  const run = await simulator.run({ plan, mode, expected, signal });
  if (signal.aborted || !explainsKind(run.judgement, failureKind(judgement))) return saved;
  const details = { ...(await run.explain({ shrink: false, signal })), shrunkScenario };
  const shrunk = await store.saveRun(context, run, {
    mode,
    fixed: { runId: `${runId}/${shrunkRunFolder}` },
    details,
  });
  return withScreenOf(saved, shrunk);
}

/** @param digest that of a failure which the search has found. It is reported even after Ctrl-C. */
async function runWhole(
  simulator: Simulator,
  request: SimulationRequest,
  digest: string | undefined,
): Promise<SimulatedRun> {
  const { seed } = request.plan;
  const signal = digest === undefined ? request.signal : undefined;
  const run = await simulator.run({ ...request, signal });
  if (signal?.aborted === true) throw interrupted(`while simulating seed ${seed}`);
  await simulator.requireValid?.(run, request, digest);
  if (digest === undefined || digest === run.digest) return run;
  throw new LabError(
    'environment',
    `Seed ${seed} failed, but its replay took another course (digest ${run.digest} instead of ${digest}). This is a bug in the lab; please report it.`,
  );
}
