import { buildLimits } from '../../../hosts/build-watch.ts';
import { limitedCommand } from '../../../hosts/project/limited-command.ts';
import { pythonProgram, pythonVersionIn } from '../../../hosts/project/older-python.ts';
import type { JobOutcome } from './job-outcome.ts';
import { clusterOf } from './node-under-test.ts';
import type { Task } from './task.ts';

/** Adds the version that runs a Python starter to its build. The submission's user may get another than the grader. */
export async function withPythonVersion(
  built: JobOutcome,
  { submission: { manifest }, cluster }: Task,
  copy: string,
  signal: AbortSignal,
): Promise<JobOutcome> {
  if (built.verdict !== 'pass' || 'problem' in manifest || manifest.steps !== true) return built;
  const program = pythonProgram((built.plumbing?.manifest ?? manifest).command);
  if (program === undefined || clusterOf(manifest, cluster) !== 'process') return built;
  const { output } = await limitedCommand(`${program} --version`, copy, buildLimits, signal);
  const python = pythonVersionIn(output);
  return python === undefined ? built : { ...built, python };
}
