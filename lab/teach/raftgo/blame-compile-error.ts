/** The control experiment for code that does not compile with the lab's replacements for the course's packages. */
import { LabError } from '../../support/lab-error.ts';
import { importPath, type CourseFolder } from './course-folder.ts';
import { CompileError, goWithOverlay } from './go-build.ts';
import { makeBuildable, programFolder, type Overlay } from './overlay.ts';

/** Returns the error to report: the given one, unless the code compiles with the course's own packages. */
export async function blameCompileError(
  error: unknown,
  course: CourseFolder,
  go: Parameters<typeof goWithOverlay>[3],
): Promise<unknown> {
  if (!(error instanceof CompileError) || course.skeleton !== 'mit') return error;
  // If Go got as far as the lab's program, the student's package has compiled, but lacks the course's API.
  if (error.output.includes(`# ${importPath(course, programFolder(course))}`)) return error;
  const overlay: Overlay = new Map();
  await makeBuildable(overlay, course);
  try {
    await goWithOverlay(course, overlay, ['build', importPath(course, course.folder)], go);
  } catch (cause) {
    return cause instanceof LabError && cause.code === 'interrupted' ? cause : error;
  }
  return new LabError(
    'environment',
    `${course.folder} compiles, but not with the lab's replacements for the course's network and tester. They offer ClientEnd.Call, the Persister and the annotations. Remove other uses of them from your Raft:\n\n${error.output}\n`,
  );
}
