/** Runs a plan on a student's code, and repeats a failed run to find its source lines. */
import { withExpectedFailures } from '../../../check/expected/compare-run.ts';
import type { SourceStory } from '../../../explain/story/source-story.ts';
import { isGuest } from '../guest/guest.ts';
import { explainFailure } from './explain-failure.ts';
import { identifyFailure, type JudgedProgramRun } from '../../../explain/marks/identify-failure.ts';
import { generateConditions } from '../../../sim/world/conditions.ts';
import { reliableConditions } from '../../../sim/world/reliable-conditions.ts';
import { simulateProgram, type ProgramRunOptions } from '../program/simulate-program.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import type { SimulationRequest, SourceOptions, TraceableRun } from '../../../sim/simulator/simulator.ts';

/** A run with more work takes too long to repeat with each choice of stalls. */
const shrunkWorkMax = 2e8;

export function runOptionsOf({
  plan,
  mode: { stalls, reliable, ignoredRules, shufflesInputs },
}: SimulationRequest): ProgramRunOptions {
  return {
    plan,
    ignoredRules,
    stalls: stalls ? 'all' : 'none',
    conditions: reliable === true ? reliableConditions : { ...generateConditions(plan.seed), shufflesInputs },
  };
}

/** @param notesOn returns remarks for the report */
export async function traceableRun(
  program: SimulatedProgram,
  request: SimulationRequest,
  notesOn?: (run: JudgedProgramRun) => string[],
): Promise<TraceableRun> {
  const options = runOptionsOf(request);
  const run = await simulateProgram(program, { ...options, signal: request.signal });
  return {
    ...run,
    judgement: withExpectedFailures(run.judgement, request.expected),
    explain: async (how) => ({
      source: await sourceOf(program, run, options, how),
      notes: notesOn?.(run) ?? [],
    }),
  };
}

async function sourceOf(
  program: SimulatedProgram,
  run: JudgedProgramRun,
  options: ProgramRunOptions,
  { shrink, signal, onProgress }: SourceOptions,
): Promise<SourceStory | undefined> {
  const failure = identifyFailure(run);
  const shrinks = shrink && run.stalls.length > 0 && run.work <= shrunkWorkMax;
  if (failure === undefined) return undefined;
  // Recording is slow, and what follows a violation does not explain it.
  const stopAtNs = failure.kind === 'violation' && isGuest(program) ? failure.atNs + 1 : undefined;
  const replay = await simulateProgram(program, { ...options, stopAtNs, recordsStacks: true });
  // Recording counts as work, so this run may end at a limit. The failure stands without its lines.
  const until = ({ messages }: JudgedProgramRun): string =>
    JSON.stringify(messages.filter(({ time }) => time < failure.atNs));
  if (stopAtNs === undefined ? replay.digest !== run.digest : until(replay) !== until(run)) return undefined;
  const traced = { ...replay, judgement: run.judgement };
  if (shrinks)
    onProgress?.(`Seed ${run.plan.seed} failed. Searching for the stalls that it needs; Ctrl-C skips this.`);
  return explainFailure(program, traced, { ignoredRules: options.ignoredRules, shrinks, signal });
}
