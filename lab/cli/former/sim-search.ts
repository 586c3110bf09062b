/** The alias `sim` on the user's node, or with `--black-box`: the stage `search`, or one of its runs. */
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { FaultKind } from '../../scenario/fault.ts';
import { searchPlan, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { generatedKinds, storageKinds, type Plan } from '../../formats/plan/plan.ts';
import { readPlanFile } from '../../formats/plan/read-plan-file.ts';
import { openResultsFolder } from '../../hosts/project/own-folders.ts';
import { coursePlanLimits } from '../../teach/sim/simulator/go-simulator.ts';
import { exitCodeOf, inconclusiveStage } from '../../stages/result.ts';
import { searchStage } from '../../stages/search/search-stage.ts';
import type { Search } from '../../stages/search/search.ts';
import type { SearchResult } from '../../stages/search/tally.ts';
import type { StageContext } from '../../stages/stage.ts';
import { buildVirtualTestbed } from '../../prepare/build-testbed.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { LabError, usage } from '../../support/lab-error.ts';
import { interruptSignal } from '../interrupt.ts';
import { logLine } from '../log-line.ts';
import { progressLine } from '../progress-line.ts';
import { printRun } from '../report.ts';
import type { SimCommandOptions } from './sim-options.ts';
import { reportSimulatedRun } from '../simulated-run.ts';

/** The flags that the user typed. */
type GivenFlags = ReadonlySet<string | undefined>;

const fileTimeouts = 250;
const searchMsDefault = 60_000;

export async function simSearch(
  spec: NodeSpec,
  options: SimCommandOptions,
  given: GivenFlags,
): Promise<number> {
  rejectUnusedFlags(given);
  const shape = planShape(spec, options, given);
  const { seed, plan: file, firstSeed, json, stalls, shrink, reliable } = options;
  const out = await openResultsFolder(given.has('--out') ? options.out : undefined);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const testbed = await buildVirtualTestbed(spec, { logLine, signal });
  const context = { out, signal, logLine };
  if (file !== undefined || seed !== undefined) {
    const chosen = seed ?? firstSeed;
    const generated = searchPlan(testbed.simulator.planLimits(chosen), chosen, shape);
    const mode = { stalls, shufflesInputs: file === undefined, ...(reliable === true && { reliable }) };
    const plan = file === undefined ? generated : await readPlanFile(file, withRoom(generated, shape));
    return await reportSimulatedRun(testbed, context, plan, {
      mode,
      shrink,
      json,
      keepsPlan: file !== undefined,
    });
  }
  const result = await search(testbed, context, { ...options, shape }, given);
  const [run] = result?.evidence.runs ?? [];
  if (result !== undefined && run !== undefined)
    return await printRun({ ...result, evidence: run }, { json });
  const runs = result?.evidence.passed;
  const next = runs === undefined ? '' : ` To continue it, add --first-seed ${firstSeed + runs}.`;
  const stopped = inconclusiveStage('seeds', 'node', `Interrupted before the search had a verdict.${next}`);
  logLine(stopped.summary);
  return exitCodeOf(stopped);
}

/** A file's steps must fit into the plan's duration, which an episode leaves open. */
function withRoom(plan: Plan, { durationMs = fileTimeouts * plan.electionMs[1] }: PlanShape): Plan {
  return { ...plan, durationMs };
}

function rejectUnusedFlags(given: GivenFlags): void {
  if (given.has('--reliable') && !given.has('--plan')) throw usage('--reliable needs --plan.');
  const conflicts = [
    ['--seed', ['--seeds', '--first-seed', '--for'], 'runs one seed'],
    ['--plan', ['--seeds', '--first-seed', '--for', '--nemesis'], 'runs one plan'],
  ] as const;
  for (const [mode, others, does] of conflicts) {
    const other = others.find((name) => given.has(name));
    if (given.has(mode) && other !== undefined)
      throw usage(`${mode} ${does}, so ${other} has no effect. Omit one of them.`);
  }
}

/** Returns the options of the plans. The seed chooses those that the user has omitted. */
function planShape(
  { program }: NodeSpec,
  { nodes, time, rate, nemesis }: SimCommandOptions,
  given: GivenFlags,
): PlanShape {
  const kinds = nemesis === generatedKinds ? undefined : nemesis;
  const real = kinds?.find((kind) => storageKinds.includes(kind));
  if (real !== undefined)
    throw usage(`The search has no fault "${real}". Use raft-lab test --nemesis ${real}.`);
  const courseKinds: readonly FaultKind[] = coursePlanLimits.kinds;
  const unsupported = kinds?.find((kind) => program.kind === 'course' && !courseKinds.includes(kind));
  if (unsupported !== undefined)
    throw usage(
      `The simulator has no fault "${unsupported}" for a raft.go. --nemesis takes all, none, or a list of: ${courseKinds.join(', ')}.`,
    );
  return {
    ...(given.has('--nodes') && { nodes }),
    ...(given.has('--time') && { durationMs: time }),
    ...(given.has('--rate') && { rate }),
    kinds,
  };
}

/** After Ctrl-C, the result is undefined or has no run, unless a seed has failed. */
async function search(
  testbed: SimTestbed,
  context: StageContext,
  options: SimCommandOptions & Pick<Search, 'shape'>,
  given: GivenFlags,
): Promise<SearchResult | undefined> {
  const seeds = given.has('--seeds') ? options.seeds : undefined;
  const ms = options.for ?? (seeds === undefined ? searchMsDefault : Infinity);
  const settings = {
    ...options,
    ms,
    seeds,
    reportsPass: true,
    onDigest: logLine,
  };
  let progress = '0 seeds';
  using _ = progressLine(() => `Searching from seed ${options.firstSeed}: ${progress}`);
  try {
    return await searchStage(testbed, { ...context, onProgress: (text) => (progress = text) }, settings);
  } catch (error) {
    if (error instanceof LabError && error.code === 'interrupted') return undefined;
    throw error;
  }
}
