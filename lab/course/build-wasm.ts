/** Builds a student's raft.go as a WebAssembly module, which `lab/sim/course` runs in virtual time. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LabError, messageOf } from '../support/lab-error.ts';
import { buildCourse, type BuildCourseOptions } from './build-course.ts';
import { readCourseFolder } from './course-folder.ts';
import { goWithOverlay } from './go-build.ts';
import { goCaches } from './go-environment.ts';
import { goVersion } from './go-tool.ts';
import type { Overlay } from './overlay.ts';
import { runtimeOverlay } from './runtime-edits.ts';
import { wasmBuildFlags, wasmOverlayFor, wasmRuntimeEdits, wasmSettings } from './wasm-overlay.ts';

/** The first minor version of Go that can export functions from a WebAssembly module. */
const wasmExportSince = 24;

/** @param goMinor Go's minor version, such as 22 */
export function canSimulate(goMinor: number): boolean {
  return goMinor >= wasmExportSince;
}

/**
 * Returns the module. Go caches everything that it compiles, so only the first build is slow.
 * @throws LabError `environment` if Go is older than 1.24, or the code compiles only natively; otherwise as
 * `buildCourse`
 */
export async function buildCourseWasm(
  folder: string,
  { hints = {}, signal }: BuildCourseOptions = {},
): Promise<Uint8Array> {
  const course = await readCourseFolder(folder);
  const go = { cwd: course.root, env: { ...(await goCaches()), ...wasmSettings }, signal };
  const minor = await goVersion(go);
  if (!canSimulate(minor))
    throw new LabError(
      'environment',
      `Simulating course code needs Go 1.${wasmExportSince} or newer, and "go" is Go 1.${minor}. Install a newer one (https://go.dev/dl): your code need not change. "raft-lab test" and "raft-lab rules" work with this Go.`,
    );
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
        if (/^# runtime$/m.test(messageOf(error))) return build();
        throw error;
      })
      .catch(async (error: unknown) => {
        if (!(error instanceof LabError && error.code === 'usage')) throw error;
        // The code is at fault only if the native build fails too. That build then throws its own error.
        await buildCourse(folder, join(work, 'node'), { hints, signal });
        const [, ...output] = error.message.split('\n');
        throw new LabError(
          'environment',
          `${course.folder} compiles, but not to WebAssembly, which the simulator needs. Test it in real time with "raft-lab verify", or replace the package or call that Go names.\n${output.join('\n')}`,
        );
      });
    return await readFile(out);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
