/** `grade --slurm`: turns the options of `grade` into the command that grades one share. */
import { relative, resolve } from 'node:path';
import { parseArgsStringToArgv } from 'string-argv';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import type { RubricChoice } from '../teach/grade/rubric/chosen-rubric.ts';
import { builtInRubrics } from '../teach/grade/rubric/read-rubric.ts';
import type { SlurmOptions } from '../teach/grade/slurm/grade-with-slurm.ts';
import type { GradingCluster } from '../teach/grade/work/task.ts';
import { sandboxFlags, type SandboxOptions } from './sandbox-options.ts';

export interface SlurmCommandOptions extends RubricChoice, SandboxOptions {
  readonly out: string;
  readonly cluster: GradingCluster;
  /** The number of Slurm jobs, or true to derive it from the number of submissions. */
  readonly slurm?: number | true;
  readonly slurmOptions?: string;
}

/**
 * Upper limit of the default number of Slurm jobs. More jobs would not be faster: most Slurm clusters would
 * queue them, and each job must first measure its machine's speed.
 */
export const defaultSlurmJobsMax = 32;

/**
 * Returns the number of Slurm jobs, the command that each job runs, and the options for sbatch.
 * @param workers the number of submissions that one job grades in parallel
 */
export function slurmJobs(
  options: SlurmCommandOptions,
  directory: string,
  submissions: number,
  workers: number,
): Pick<SlurmOptions, 'jobs' | 'command' | 'options'> {
  const { rubric, step, waive, part, skeleton, out, cluster, slurm, slurmOptions: given = '' } = options;
  if (!relative(resolve(directory), resolve(out)).startsWith('..'))
    throw usage(
      `${out} is inside ${directory}, where a grading job would treat the output folder as a submission. Choose another --out.`,
    );
  const lab = [process.execPath, ...process.execArgv, process.argv[1] ?? ''];
  const absolute = (path?: string): string | undefined => (path === undefined ? undefined : resolve(path));
  const shared = {
    rubric: builtInRubrics.includes(rubric ?? '') ? rubric : absolute(rubric),
    step,
    waive,
    part,
    skeleton: absolute(skeleton),
    cluster,
    jobs: String(workers),
  };
  const sharedFlags = Object.entries(shared).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, value],
  );
  const words = [...lab, 'grade', resolve(directory), ...sharedFlags, ...sandboxFlags(options)]
    .map(shellWord)
    .join(' ');
  return {
    jobs: typeof slurm === 'number' ? slurm : Math.min(Math.ceil(submissions / workers), defaultSlurmJobsMax),
    command: (share, shareOut) => `${words} --share ${share} --out ${shareOut}`,
    options: ['--cpus-per-task', String(workers), ...parseArgsStringToArgv(given)],
  };
}
