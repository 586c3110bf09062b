/** The path of a custom workload's module. It is absolute in memory, and relative in a file, which may be moved. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Plan } from './plan.ts';

/** Returns the plan to store. A module outside the current folder does not move with it, and keeps its path. */
export function withRelativeWorkload(plan: Plan): Plan {
  return withFile(plan, (file) => {
    const path = relative('.', file);
    return path.startsWith(`..${sep}`) || isAbsolute(path) ? file : path;
  });
}

/** Looks for the module beside the plan, in the current folder, and in the folder that has the run's store. */
export function withResolvedWorkload(plan: Plan, planPath: string): Plan {
  const folder = dirname(planPath);
  const isInRun = (): boolean => existsSync(resolve(folder, 'history.jsonl'));
  return withFile(
    plan,
    (file) =>
      [folder, '.', ...(isInRun() ? [resolve(folder, '../..')] : [])]
        .map((base) => resolve(base, file))
        .find((path) => existsSync(path)) ?? resolve(isInRun() ? '.' : folder, file),
  );
}

/** A stored file may be anyone's, and so may the module that it names. */
export function withConfinedWorkload(plan: Plan): Plan {
  const { workload } = plan;
  return workload.file === undefined ? plan : { ...plan, workload: { ...workload, isConfined: true } };
}

function withFile(plan: Plan, change: (file: string) => string): Plan {
  const { file } = plan.workload;
  return file === undefined ? plan : { ...plan, workload: { ...plan.workload, file: change(file) } };
}
