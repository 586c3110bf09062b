/** The control experiment for code that does not start in the simulator. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Watchdog } from '../cluster/watchdog/watchdog.ts';
import { buildCourse, type BuildCourseOptions } from './build-course.ts';
import { learnTraits, type LearnOptions } from './mapping.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Builds the folder as a program, and starts its Raft in the same way as the simulator first does. */
export async function startsNatively(
  folder: string,
  options: BuildCourseOptions & LearnOptions,
): Promise<boolean> {
  await using watchdog = await Watchdog.start();
  await using work = await temporaryFolder(join(tmpdir(), 'raft-lab-control-'));
  watchdog.guard({ kind: 'directory', path: work.path });
  const program = join(work.path, 'node');
  await buildCourse(folder, program, options);
  return (await learnTraits(program, options)) !== undefined;
}
