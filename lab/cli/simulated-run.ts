/** Runs one plan in virtual time, and prints its verdict. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { simulatedRunStage, type SimulatedRunOptions } from '../sim/stages/simulated-run.ts';
import { requireHistoryFits } from '../stages/history-fits.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildVirtualTestbed } from '../prepare/build-testbed.ts';
import { parseJson } from '../support/parse-json.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { printRun } from './report.ts';
import { fileStore } from '../sim/stages/file-store.ts';

type ReportOptions = SimulatedRunOptions & { readonly json: boolean };

const onProgress = (text: string): void => logLine(text, 'progress');

/**
 * Repeats a stored run of the simulator with the node's present code.
 * @param run a plan, or the folder of a stored run
 */
export async function replaySimulatedRun(
  run: Plan | string,
  spec: NodeSpec,
  { out, expected, json, ...options }: ReportOptions & Pick<StageContext, 'out' | 'expected'>,
): Promise<number> {
  const plan = typeof run === 'string' ? await readPlanAsWritten(join(run, 'plan.json')) : run;
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const { node, simulator } = await buildVirtualTestbed(spec, { logLine, signal });
  requireHistoryFits(plan);
  const stage = await simulatedRunStage(
    { simulator, store: fileStore(node) },
    { out, expected, signal, logLine, onProgress },
    plan,
    { ...options, keepsPlan: true, onDigest: logLine },
  );
  return await printRun(stage, { json, expected });
}

/** Keeps the order of the fields, which validation changes. The history quotes them, and the digest covers its text. */
async function readPlanAsWritten(file: string): Promise<Plan> {
  const plan = await readStoredPlan(file);
  const written = parseJson(await readFile(file, 'utf8'));
  return isDeepStrictEqual(written, plan) ? (written as Plan) : plan;
}
