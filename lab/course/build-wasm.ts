/** Builds a student's raft.go as a WebAssembly module, which `lab/sim/course` runs in virtual time. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabError } from '../support/lab-error.ts';
import { buildCourse, type BuildCourseOptions } from './build-course.ts';
import { readCourseFolder } from './course-folder.ts';
import { CompileError, goWithOverlay } from './go-build.ts';
import { goCaches } from './go-environment.ts';
import { goVersion } from './go-tool.ts';
import { CannotSimulate, notPortable, oldGo, wasmExportSince } from './not-simulated.ts';
import type { Overlay } from './overlay.ts';
import { runtimeOverlay } from './runtime-edits.ts';
import { wasmBuildFlags, wasmOverlayFor, wasmRuntimeEdits, wasmSettings } from './wasm-overlay.ts';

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
  { hints = {}, signal }: BuildCourseOptions = {},
): Promise<Uint8Array> {
  const course = await readCourseFolder(folder);
  const go = { cwd: course.root, env: { ...(await goCaches()), ...wasmSettings }, signal };
  const minor = await goVersion(go);
  if (!canSimulate(minor)) throw new CannotSimulate(course.folder, oldGo(minor));
  const { overlay, program } = await wasmOverlayFor(course, hints);
  const work = await mkdtemp(join(tmpdir(), 'raft-lab-wasm-'));
  const out = join(work, 'node.wasm');
  const build = (runtime?: Overlay): Promise<void> =>
    goWithOverlay(
      course,
      new Map([...overlay, ...(runtime ?? [])]),
      ['build', '-buildvcs=false', '-trimpath', ...wasmBuildFlags(runtime !== undefined), '-o', out, program],
      go,
    );
  try {
    await build(await runtimeOverlay(go, wasmRuntimeEdits))
      .catch((error: unknown) => {
        // An edit can match the text of a future runtime, and yet not compile.
        if (error instanceof CompileError && /^# runtime$/m.test(error.output)) return build();
        throw error;
      })
      .catch(async (error: unknown) => {
        if (!(error instanceof LabError) || error.code === 'interrupted') throw error;
        // The code is at fault only if the native build fails too. That build then throws its own error.
        await buildCourse(folder, join(work, 'node'), { hints, signal });
        throw new CannotSimulate(
          course.folder,
          notPortable(error instanceof CompileError ? error.output : error.message),
        );
      });
    return await readFile(out);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
