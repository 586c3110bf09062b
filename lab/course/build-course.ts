/**
 * Builds a node (docs/contract.md) from a student's raft.go for MIT's course or for TinyKV, without changing
 * the student's folder.
 */
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { Watchdog } from '../cluster/watchdog/watchdog.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { readCourseFolder, type CourseFolder } from './course-folder.ts';
import { goCaches, missingModules, whyGoFailed } from './go-environment.ts';
import { goVersion, needsC, runGo, staticWithC } from './go-tool.ts';
import { overlayFor, type Hints, type Overlay } from './overlay.ts';

export interface BuildCourseOptions {
  readonly hints?: Hints;
  readonly signal?: AbortSignal | undefined;
}

/**
 * The first minor version of Go that has the `-buildvcs` flag. The lab passes `-buildvcs=false`, because
 * otherwise the build fails in a Git repository owned by another user.
 */
const buildVcsSince = 18;
const architectures: Partial<Record<NodeJS.Architecture, string>> = { x64: 'amd64', ia32: '386' };

/**
 * Builds the folder into the program `out`, a static Linux binary for this machine's CPU that also runs in
 * any container. Needs Go 1.16 or newer. Needs no network if the imported modules are in Go's cache.
 * @throws LabError `usage` if there is no `raft.go` or it does not compile; `environment` if Go is unusable
 * or modules are missing
 */
export async function buildCourse(
  folder: string,
  out: string,
  { hints = {}, signal }: BuildCourseOptions = {},
): Promise<void> {
  const course = await readCourseFolder(folder);
  const caches = await goCaches();
  const minor = await goVersion({ cwd: course.root, env: caches });
  const { overlay, program } = await overlayFor(course, hints);
  const work = await mkdtemp(join(tmpdir(), 'raft-lab-build-'));
  // If the lab is killed, the watchdog stops the compilers and removes their files.
  await using watchdog = await Watchdog.start();
  watchdog.guard({ kind: 'environment', variable: `GOTMPDIR=${work}` });
  watchdog.guard({ kind: 'directory', path: work });
  try {
    const replaced = await writeOverlay(overlay, work);
    const flags = minor >= buildVcsSince ? ['-buildvcs=false'] : [];
    const build = (cgo: '0' | '1') =>
      runGo(
        [
          ...['build', ...flags, ...(cgo === '1' ? staticWithC : [])],
          ...['-overlay', join(work, listFile), '-o', resolve(out), program],
        ],
        {
          cwd: course.root,
          env: {
            ...caches,
            ...{ GOTMPDIR: work, CGO_ENABLED: cgo },
            ...{ GOOS: 'linux', GOARCH: architectures[process.arch] ?? process.arch },
          },
          signal,
        },
      );
    let { code, stderr } = await build('0');
    if (code !== 0 && stderr.includes(needsC)) {
      if (process.platform !== 'linux') throw new LabError('environment', whyNoCrossBuild(course, stderr));
      ({ code, stderr } = await build('1'));
    }
    if (code !== 0 && missingModules.test(stderr))
      throw new LabError('environment', howToGetModules(course, stderr));
    const problem = code === 0 ? undefined : whyGoFailed(stderr || '"go build" failed without a message');
    if (problem !== undefined) throw new LabError('environment', problem);
    if (code !== 0) throw usage(whyNotBuilt(course, stderr, replaced));
    await chmod(out, 0o755);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

const listFile = 'overlay.json';

/** @param stderr Go's output, which lists the chain of imports that leads to the package with C code */
function whyNoCrossBuild({ folder }: CourseFolder, stderr: string): string {
  return `${folder} imports a package that contains C code, which cannot be compiled for Linux on this system. Run the lab on Linux, or remove the import from your raft package:\n\n${stderr.trim()}\n`;
}

function howToGetModules({ folder, root }: CourseFolder, stderr: string): string {
  const raft = `./${relative(root, folder)}`;
  return `Modules that ${folder} imports are not in Go's cache. Fetch them once, with internet access:\n  cd ${shellWord(root)} && go build -mod=mod ${shellWord(raft)}\n\n${stderr.trim()}\n`;
}

/** Writes the overlay's files into `work`, and maps each written file to the path that it replaces. */
async function writeOverlay(overlay: Overlay, work: string): Promise<ReadonlyMap<string, string>> {
  const places = new Map<string, string>();
  const replace: Record<string, string> = {};
  for (const [place, text] of overlay) {
    const file = text === null ? '' : join(work, `${places.size}.go`);
    if (text !== null) await writeFile(file, text);
    if (text !== null) places.set(file, place);
    replace[place] = file;
  }
  await writeFile(join(work, listFile), JSON.stringify({ Replace: replace }));
  return places;
}

/**
 * Formats the compiler's errors, translating overlay and module-relative paths to paths that the user can
 * open.
 */
function whyNotBuilt(
  { folder, root }: CourseFolder,
  stderr: string,
  places: ReadonlyMap<string, string>,
): string {
  const lines = stderr
    .trim()
    .split('\n')
    .map((line) =>
      line.replace(/^(\S[^:]*\.go)(?=:\d)/, (path) => {
        const file = resolve(root, path);
        const place = relative(process.cwd(), places.get(file) ?? file);
        return place.startsWith('../../') ? resolve(place) : place;
      }),
    );
  return `${folder} does not compile:\n\n${lines.join('\n')}\n`;
}
