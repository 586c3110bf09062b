/** Builds the course's tests into a program that runs them in virtual time from a seed, or as they are. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BuildLimits } from '../../../hosts/build-watch.ts';
import { withGrants, type Sandbox } from '../../../os/sandbox/sandbox.ts';
import { Watchdog } from '../../../os/watchdog/watchdog.ts';
import { LabError } from '../../../support/lab-error.ts';
import { importPath, sourcesIn } from '../course-folder.ts';
import { goWithOverlay } from '../go-build.ts';
import { goCaches, withGoCaches } from '../go-environment.ts';
import { goVersion } from '../go-tool.ts';
import { addDataFiles, makeBuildable, type Overlay } from '../overlay.ts';
import { runtimeOverlay } from '../runtime-edits.ts';
import { addSeeding } from './add-seeding.ts';
import { nativeEdits } from './native-runtime.ts';
import { programFile, programVariable, type TestProgram } from './run-test.ts';
import type { TestSuite } from './test-suite.ts';

interface BuildOptions {
  readonly signal?: AbortSignal | undefined;
  /** For code that is not the user's own. The build then also downloads nothing. */
  readonly limits?: BuildLimits | undefined;
  /** For a submission. */
  readonly sandbox?: Sandbox | undefined;
}

/** The first minor version of Go that has `-test.v=test2json`. */
const markedOutputSince = 20;

/**
 * Builds the student's own tester, network and persister, and not the lab's. The folder is not changed. Disposing
 * of the program deletes it. If the lab is killed, a watchdog does that, and ends running tests.
 * @throws LabError `usage` if the tests do not compile; `environment` if they cannot be built for this clock
 */
export async function buildTests(
  suite: TestSuite,
  clock: TestProgram['clock'],
  { signal, limits, sandbox }: BuildOptions = {},
): Promise<TestProgram & AsyncDisposable> {
  const { course, servers } = suite;
  if (clock === 'virtual' && servers.length > 0)
    throw new LabError('environment', 'The tester starts each server as a process.');
  const offline = limits && { GOTOOLCHAIN: 'local', GOPROXY: 'off' };
  const env = { ...(await goCaches()), GOOS: '', GOARCH: '', ...offline };
  const go = { cwd: course.root, env, signal, limits, sandbox: sandbox && (await withGoCaches(sandbox)) };
  if ((await goVersion(go)) < markedOutputSince)
    throw new LabError('environment', `The lab needs Go 1.${markedOutputSince} or newer to run these tests.`);
  const overlay: Overlay = new Map();
  await makeBuildable(overlay, course, suite.folder);
  await addDataFiles(overlay, course, suite.data);
  let isPrintSafe = false;
  if (clock === 'real') await moveSockets(overlay, suite);
  else {
    await addSeeding(overlay, suite);
    const exact = await runtimeOverlay(go, nativeEdits);
    const runtime = exact ?? (await runtimeOverlay(go, nativeEdits, { needsOnlyExtra: true }));
    if (runtime === undefined)
      throw new LabError(
        'environment',
        'Virtual time needs Go 1.24 to 1.27, installed from https://go.dev/dl and not downloaded by the go command.',
      );
    for (const [path, text] of runtime) overlay.set(path, text);
    isPrintSafe = exact !== undefined;
  }
  await using cleanup = new AsyncDisposableStack();
  const watchdog = cleanup.use(await Watchdog.start());
  const { path: folder } = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'raft-lab-tests-')));
  watchdog.guard({ kind: 'environment', variable: `${programVariable}=${folder}` });
  watchdog.guard({ kind: 'directory', path: folder });
  const build = {
    ...go,
    sandbox: go.sandbox && withGrants(go.sandbox, { writable: [folder] }),
  };
  // With `-trimpath`, Go's cache serves the course's packages for every folder that has them.
  const flags = [
    '-buildvcs=false',
    '-trimpath',
    '-ldflags=-s -w',
    ...(clock === 'virtual' ? ['-tags=faketime'] : []),
    '-o',
  ];
  const tests = [join(folder, programFile), importPath(course, suite.folder)];
  await goWithOverlay(course, overlay, ['test', '-c', '-vet=off', ...flags, ...tests], build);
  for (const name of servers) {
    const server = [join(folder, 'main', name), join(course.source, 'main', `${name}.go`)];
    await goWithOverlay(course, overlay, ['build', ...flags, ...server], build);
  }
  const owned = cleanup.move();
  return { suite, folder, clock, isPrintSafe, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** Moves the tester's sockets from `/tmp` to the run's folder, so that a test that is killed leaves none behind. */
async function moveSockets(overlay: Overlay, { course }: TestSuite): Promise<void> {
  for (const { path, text } of await sourcesIn(join(course.source, 'tester1/sockrpc')))
    overlay.set(path, (overlay.get(path) ?? text).replaceAll('"/tmp/', '"./'));
}
