/** Builds the tests in a student's folder into a program that runs them in virtual time, from a seed. */
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Watchdog } from '../../cluster/watchdog/watchdog.ts';
import { LabError, usage } from '../../support/lab-error.ts';
import { importPath, readCourseFolder, sourcesIn, type CourseFolder } from '../course-folder.ts';
import { goWithOverlay } from '../go-build.ts';
import { goCaches } from '../go-environment.ts';
import { importsOf } from '../go-source.ts';
import { goVersion } from '../go-tool.ts';
import {
  makeBuildable,
  isTester,
  programFolder,
  replacePackage,
  resolveBridgeImports,
  type Overlay,
} from '../overlay.ts';
import { runtimeOverlay } from '../runtime-edits.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { addInstrumentation } from '../wasm-overlay.ts';
import { nativeEdits } from './native-runtime.ts';
import { programVariable } from './run-test.ts';

/** Disposing of the program deletes it. If the lab is killed, a watchdog does that, and ends running tests. */
export interface TestProgram extends AsyncDisposable {
  readonly path: string;
  /** False if added prints may change a run, because this version of Go cannot be edited to prevent that. */
  readonly isPrintSafe: boolean;
}

/**
 * Builds the student's own tester, network and persister, and not the lab's. The folder is not changed.
 * @throws LabError `usage` if the tests are missing, do not compile, or cannot run in virtual time;
 * `environment` if the installed Go cannot be used
 */
export async function buildTests(folder: string, signal?: AbortSignal): Promise<TestProgram> {
  const course = await readCourseFolder(folder);
  await requireUsableTester(course);
  const go = { cwd: course.root, env: { ...(await goCaches()), GOOS: '', GOARCH: '' }, signal };
  const exact = await runtimeOverlay(go, nativeEdits);
  const runtime = exact ?? (await runtimeOverlay(go, nativeEdits, { needsOnlyExtra: true }));
  if (runtime === undefined)
    throw new LabError(
      'environment',
      `--go-test edits Go's runtime while it builds, which is not possible with this Go 1.${await goVersion(go)}. It needs Go 1.24 to 1.26, installed from https://go.dev/dl and not downloaded by the go command itself.`,
    );
  await using cleanup = new AsyncDisposableStack();
  const watchdog = cleanup.use(await Watchdog.start());
  const work = cleanup.use(await temporaryFolder(join(tmpdir(), 'raft-lab-tests-')));
  const path = join(work.path, 'raft.test');
  watchdog.guard({ kind: 'environment', variable: `${programVariable}=${path}` });
  watchdog.guard({ kind: 'directory', path: work.path });
  const overlay = new Map([...(await testOverlay(course)), ...runtime]);
  const flags = ['-c', '-vet=off', '-buildvcs=false', '-tags=faketime', '-o', path];
  await goWithOverlay(course, overlay, ['test', ...flags, importPath(course, course.folder)], go);
  const owned = cleanup.move();
  return { path, isPrintSafe: exact !== undefined, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

async function requireUsableTester({ folder, source }: CourseFolder): Promise<void> {
  if (!(await readdir(folder)).some((name) => name.endsWith('_test.go')))
    throw usage(
      `There is no _test.go file in ${folder}. --go-test needs your whole copy of the course's repository, with its tester.`,
    );
  const starter = (await sourcesIn(join(source, 'tester1'))).find(({ text }) =>
    importsOf(text).some(({ path }) => path === 'os/exec'),
  );
  if (starter !== undefined)
    throw usage(
      `This tester cannot run in virtual time: it starts each Raft as a process of its own (${starter.path}), as the course's has done since 2026. Processes share neither a virtual clock nor a schedule. Omit --go-test to search with the lab's own faults.`,
    );
}

const killMethod = /^func\s*\(\w+ \*Raft\)\s*Kill\(\)\s*\{/m;

async function testOverlay(course: CourseFolder): Promise<Overlay> {
  const overlay: Overlay = new Map();
  await makeBuildable(overlay, course);
  const own = programFolder(course);
  // The tester's own locks and loops stay as they are.
  const files = course.files.filter((file) => !isTester(file) && basename(file.path) !== 'persister.go');
  await addInstrumentation(overlay, course, own, { files, tracksLocks: false });
  for (const { path, text } of files)
    overlay.set(path, (overlay.get(path) ?? text).replace(killMethod, '$&raftLabBeforeKill();'));
  await replacePackage(overlay, join(own, 'seeded'), 'seeded');
  // A package is initialized after its imports, so even the student's global variables get seeded numbers.
  overlay.set(
    join(course.folder, 'raft-lab_test.go'),
    `package ${course.packageName}\n\nimport seeded "bridge/seeded"\n\nfunc raftLabBeforeKill() { seeded.BeforeKill() }\n`,
  );
  resolveBridgeImports(overlay, course, { seeded: join(own, 'seeded'), schedule: join(own, 'schedule') });
  return overlay;
}
