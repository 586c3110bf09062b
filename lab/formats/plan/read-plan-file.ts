import { FileError } from '../../support/file-error.ts';
import { usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { readText } from '../../support/read-text.ts';
import { documentMebibytesMax } from './located-document.ts';
import type { Plan } from './plan.ts';
import { readPlan } from './read-plan.ts';
import { linesAboveLimit } from './scenario/latency-limit.ts';
import { isScenarioFile, rejectMisnamedScenario, scenarioPlan } from './scenario/scenario-file.ts';
import { withConfinedWorkload, withResolvedWorkload } from './workload-file.ts';
import { migratePlan, storedPlanSchema } from '../migrate/plan.ts';
import { migrateScenarioFile } from '../migrate/scenario.ts';

/** @throws LabError `usage` if the file cannot be read or is not a valid plan */
export async function readPlanFile(path: string, base: Plan): Promise<Plan> {
  const plan = await planIn(path, base);
  for (const planned of plan.scenarios ?? []) {
    const problems = linesAboveLimit(planned, plan);
    const file = isScenarioFile(path) ? path : `${path}, scenario ${planned.name}`;
    if (problems.length > 0)
      throw new FileError(file, problems, 'See docs/reference/scenario-files.md#latency.');
  }
  return plan;
}

async function planIn(path: string, base: Plan): Promise<Plan> {
  if (isScenarioFile(path)) {
    const scenario = await readText(path, 'the scenario', 1);
    if (/^(?:\{|\w+:)/.test(/^[^#\s].*/m.exec(scenario)?.[0] ?? ''))
      throw usage(
        `${path} looks like a plan in YAML or JSON, and not like a scenario. Let its name end in .yaml.`,
      );
    return scenarioPlan(
      migrateScenarioFile(scenario, { file: path, nodes: base.voters.length, timeoutMs: base.electionMs[1] }),
      path,
      base,
    );
  }
  const text = await planText(path);
  rejectMisnamedScenario(text, path);
  return withResolvedWorkload(readPlan(text, path, base), path);
}

/** Reads a complete plan, as stored with a run. */
export async function readStoredPlan(path: string): Promise<Plan> {
  const read = storedPlanSchema.safeParse(parseJson(await planText(path)));
  if (read.success) return withConfinedWorkload(withResolvedWorkload(migratePlan(read.data), path));
  const [issue] = read.error.issues;
  throw usage(
    `${path} is not a plan that this version of the lab can read: ${issue?.path.join('.') ?? ''} ${issue?.message ?? ''}`,
  );
}

function planText(path: string): Promise<string> {
  return readText(path, 'the plan', documentMebibytesMax);
}
