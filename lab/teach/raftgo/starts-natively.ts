/** The control experiment for code that does not start in the simulator. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { buildCourse, type BuildCourseOptions } from './build-course.ts';
import { memberTrials, runTrial, type TrialOptions } from './trial-start.ts';

/** Builds the folder as a program, and starts its Raft in the same ways as `loadGoProgram`. */
export async function startsNatively(
  folder: string,
  options: BuildCourseOptions & TrialOptions,
): Promise<boolean> {
  await using watchdog = await Watchdog.start();
  await using work = await mkdtempDisposable(join(tmpdir(), 'raft-lab-control-'));
  watchdog.guard({ kind: 'directory', path: work.path });
  const program = join(work.path, 'node');
  await buildCourse(folder, program, options);
  if ((await runTrial(program, options)).traits === '') return false;
  for (const member of memberTrials)
    if ((await runTrial(program, { ...options, env: { ...options.env, ...member } })).exitCode !== 0)
      return false;
  return true;
}
