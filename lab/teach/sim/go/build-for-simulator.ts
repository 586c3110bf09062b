/** Builds a student's folder for the simulator, or finds out why it has to be tested in real time. */
import { buildCourseWasm } from '../../raftgo/build-wasm.ts';
import { reportProgress } from '../../../support/report-progress.ts';
import { readCourseFolder, type CourseFolder } from '../../raftgo/course-folder.ts';
import { readFieldMap } from '../../raftgo/mapping.ts';
import { CannotSimulate, type NotSimulated } from '../../raftgo/not-simulated.ts';
import type { FieldMap } from '../../raftgo/overlay.ts';
import { startsNatively } from '../../raftgo/starts-natively.ts';
import { loadGoProgram, type GoProgram } from './go-program.ts';

export interface CourseChoice {
  readonly course: string;
  /** The path of a `--hint` file. */
  readonly hint?: string | undefined;
  /** The environment variables that the code gets besides the lab's own. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

export interface BuiltCourse {
  readonly folder: CourseFolder;
  readonly fieldMap: FieldMap;
  readonly program: GoProgram;
}

interface BuildOptions {
  readonly onProgress?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Code that does not start in the simulator is started once as a process, with the user's rights. If it fails
 * there too, the failure is the code's own, and the program is returned so that its runs report that failure.
 * @throws LabError `usage` if the folder or the field map is invalid, or the code does not compile natively
 * either; `environment` if Go is unusable
 */
export async function buildForSimulator(
  { course, hint, env = {} }: CourseChoice,
  { onProgress = () => undefined, signal }: BuildOptions = {},
): Promise<BuiltCourse | NotSimulated> {
  const fieldMap = hint === undefined ? {} : await readFieldMap(hint);
  const folder = await readCourseFolder(course);
  using _ = reportProgress((text) => onProgress(text), `Building ${course}`);
  let bytes: Uint8Array;
  try {
    bytes = await buildCourseWasm(course, { fieldMap, signal });
  } catch (error) {
    if (error instanceof CannotSimulate) return error.why;
    throw error;
  }
  const program = loadGoProgram(bytes, env);
  if (program.failedStart !== undefined && (await startsNatively(course, { fieldMap, env, signal })))
    return program.failedStart;
  return { folder, fieldMap, program };
}
