/**
 * Builds a node (docs/reference/contract.md) from a student's raft.go for MIT's course or for TinyKV, without changing
 * the student's folder.
 */
import { chmod } from 'node:fs/promises';
import { resolve } from 'node:path';
import { LabError } from '../../support/lab-error.ts';
import { blameCompileError } from './blame-compile-error.ts';
import { readCourseFolder, type CourseFolder } from './course-folder.ts';
import { CompileError, goWithOverlay } from './go-build.ts';
import { goCaches } from './go-environment.ts';
import { goVersion, needsC, staticWithC } from './go-tool.ts';
import { overlayFor, type FieldMap } from './overlay.ts';

export interface BuildCourseOptions {
  readonly fieldMap?: FieldMap;
  /** With `docker`, the program is built for Linux. By default it is built for this machine's system. */
  readonly runsIn?: 'process' | 'docker';
  readonly signal?: AbortSignal | undefined;
}

/**
 * The first minor version of Go that has the `-buildvcs` flag. The lab passes `-buildvcs=false`, because
 * otherwise the build fails in a Git repository owned by another user.
 */
const buildVcsSince = 18;
const architectures: Partial<Record<NodeJS.Architecture, string>> = { x64: 'amd64', ia32: '386' };

/**
 * Builds the folder into the program `out`, for this machine's CPU. A program for Linux is static, so it runs
 * in any container. Needs Go 1.16 or newer. Needs no network if the imported modules are in Go's cache.
 * @throws LabError `usage` if there is no `raft.go` or it does not compile; `environment` if Go is unusable
 * or modules are missing
 */
export async function buildCourse(
  folder: string,
  out: string,
  { fieldMap = {}, runsIn = 'process', signal }: BuildCourseOptions = {},
): Promise<void> {
  const course = await readCourseFolder(folder);
  const caches = await goCaches();
  const minor = await goVersion({ cwd: course.root, env: caches });
  const { overlay, program } = await overlayFor(course, fieldMap);
  const flags = minor >= buildVcsSince ? ['-buildvcs=false'] : [];
  const system = runsIn === 'docker' ? 'linux' : process.platform;
  // macOS does not support static programs.
  const withC = system === 'linux' ? staticWithC : [];
  const env = { ...caches, GOOS: system, GOARCH: architectures[process.arch] ?? process.arch };
  const build = (cgo: '0' | '1'): Promise<void> =>
    goWithOverlay(
      course,
      overlay,
      ['build', ...flags, ...(cgo === '1' ? withC : ['-ldflags=-w']), '-o', resolve(out), program],
      { env: { ...env, CGO_ENABLED: cgo }, signal },
    );
  await build('0').catch(async (error: unknown) => {
    if (!(error instanceof CompileError && error.output.includes(needsC)))
      throw await blameCompileError(error, course, { env, signal });
    if (system !== process.platform) throw new LabError('environment', whyNoCrossBuild(course, error.output));
    return build('1');
  });
  await chmod(out, 0o755);
}

/** @param output Go's output, which lists the chain of imports that leads to the package with C code */
function whyNoCrossBuild({ folder }: CourseFolder, output: string): string {
  return `${folder} imports a package that contains C code, which cannot be compiled for Linux on this system. Run the nodes as processes (omit --image), or remove the import from your raft package:\n\n${output.trim()}\n`;
}
