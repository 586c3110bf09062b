/** Builds a student's raft.go as a WebAssembly module, which `lab/teach/sim/go` runs in virtual time. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabError } from '../../support/lab-error.ts';
import { buildCourse, type BuildCourseOptions } from './build-course.ts';
import { readCourseFolder, type CourseFolder } from './course-folder.ts';
import { CompileError, goWithOverlay } from './go-build.ts';
import { goCaches } from './go-environment.ts';
import { goVersion, type GoOptions } from './go-tool.ts';
import { CannotSimulate, notInstrumented, notPortable, oldGo, wasmExportSince } from './not-simulated.ts';
import { runtimeOverlay } from './runtime-edits.ts';
import { unportableImport } from './unportable-import.ts';
import {
  wasmBuildFlags,
  wasmOverlayFor,
  wasmRuntimeEdits,
  wasmSettings,
  type Instrumentation,
} from './wasm-overlay.ts';
import { ownFilesOf } from './overlay.ts';

/** @param goMinor Go's minor version, such as 22 */
export function canSimulate(goMinor: number): boolean {
  return goMinor >= wasmExportSince;
}

/**
 * Returns the module. Go caches everything that it compiles, so only the first build is slow.
 * @throws CannotSimulate if Go is older than 1.24, or the code compiles only natively; otherwise as
 * `buildCourse`
 */
export async function buildCourseWasm(
  folder: string,
  { fieldMap = {}, signal }: BuildCourseOptions = {},
): Promise<Uint8Array> {
  const course = await readCourseFolder(folder);
  const built = await compileWasm(course, { fieldMap, signal });
  if (typeof built !== 'string') return built;
  await using work = await mkdtempDisposable(join(tmpdir(), 'raft-lab-wasm-'));
  // The code is at fault only if the native build fails too. That build then throws its own error.
  await buildCourse(folder, join(work.path, 'node'), { fieldMap, signal });
  const plain = await compileWasm(course, { fieldMap, signal }, []);
  throw new CannotSimulate(
    course.folder,
    typeof plain === 'string'
      ? notPortable(plain, await unportableImport(course, plain, await goFor(course, signal)))
      : notInstrumented(built),
  );
}

async function goFor({ root }: CourseFolder, signal: AbortSignal | undefined): Promise<GoOptions> {
  return { cwd: root, env: { ...(await goCaches()), ...wasmSettings }, signal };
}

/**
 * Returns the module, or Go's errors.
 * @param files those to instrument
 * @throws CannotSimulate if Go is too old
 */
export async function compileWasm(
  course: CourseFolder,
  { fieldMap = {}, signal }: BuildCourseOptions,
  files = ownFilesOf(course),
): Promise<Uint8Array | string> {
  const go = await goFor(course, signal);
  const minor = await goVersion(go);
  if (!canSimulate(minor)) throw new CannotSimulate(course.folder, oldGo(minor));
  await using work = await mkdtempDisposable(join(tmpdir(), 'raft-lab-wasm-'));
  const out = join(work.path, 'node.wasm');
  let runtime = await runtimeOverlay(go, wasmRuntimeEdits);

  /** Resolves with Go's errors, or with undefined if the build has succeeded. */
  async function build(instrumentation: Instrumentation): Promise<string | undefined> {
    const { overlay, program } = await wasmOverlayFor(course, fieldMap, instrumentation);
    const flags = ['-buildvcs=false', '-trimpath', ...wasmBuildFlags(course, runtime !== undefined)];
    try {
      await goWithOverlay(
        course,
        new Map([...overlay, ...(runtime ?? [])]),
        ['build', ...flags, '-o', out, program],
        go,
      );
      return undefined;
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'interrupted') throw error;
      const output = error instanceof CompileError ? error.output : error.message;
      if (runtime === undefined || !/^# runtime$/m.test(output)) return output;
      // An edit can match the text of a future runtime, and yet not compile.
      runtime = undefined;
      return build(instrumentation);
    }
  }

  // The lab's locks are types of their own, so code that passes a lock to another package needs the standard ones.
  const errors = (await build({ tracksLocks: true, files })) && (await build({ tracksLocks: false, files }));
  return errors ?? (await readFile(out));
}
