/** Runs a `go` command that compiles a student's module with an overlay, and explains its errors. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { withGrants } from '../../os/sandbox/sandbox.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { LabError } from '../../support/lab-error.ts';
import { shellWord } from '../../support/shell-word.ts';
import type { CourseFolder } from './course-folder.ts';
import { missingModules, whyGoFailed } from './go-environment.ts';
import { runGo, type GoOptions } from './go-tool.ts';
import type { Overlay } from './overlay.ts';

export class CompileError extends LabError {
  /** What Go printed. */
  readonly output: string;

  constructor({ folder }: CourseFolder, output: string) {
    super('usage', `${folder} does not compile:\n\n${output}\n`);
    this.output = output;
  }
}

/**
 * @param args the command, such as `build`, and its arguments
 * @throws CompileError if the code does not compile; LabError `environment` if Go is unusable or modules are
 * missing. The message includes Go's output.
 */
export async function goWithOverlay(
  course: CourseFolder,
  overlay: Overlay,
  [command, ...args]: readonly [string, ...string[]],
  { env, signal, limits, sandbox }: Omit<GoOptions, 'cwd'>,
): Promise<void> {
  const work = await mkdtemp(join(tmpdir(), 'raft-lab-build-'));
  // If the lab is killed, the watchdog stops the compilers and removes their files.
  await using watchdog = await Watchdog.start();
  watchdog.guard({ kind: 'environment', variable: `GOTMPDIR=${work}` });
  watchdog.guard({ kind: 'directory', path: work });
  try {
    const replaced = await writeOverlay(overlay, work);
    const { code, stderr } = await runGo([command, '-overlay', join(work, listFile), ...args], {
      cwd: course.root,
      env: { ...env, GOTMPDIR: work },
      signal,
      limits,
      sandbox: sandbox && withGrants(sandbox, { writable: [work] }),
    });
    if (code === 0) return;
    if (missingModules.test(stderr)) throw new LabError('environment', howToGetModules(course, stderr));
    const problem = whyGoFailed(stderr || `"go ${command}" failed without a message`);
    if (problem !== undefined) throw new LabError('environment', problem);
    throw new CompileError(course, withUserPaths(course, stderr, replaced));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

const listFile = 'overlay.json';

function howToGetModules({ folder, root }: CourseFolder, stderr: string): string {
  const raft = `./${relative(root, folder)}`;
  return `Modules that ${folder} or its go.mod requires are not in Go's cache. Fetch them once, with internet access:\n  cd ${shellWord(root)} && go build -mod=mod ${shellWord(raft)}\n\n${stderr.trim()}\n`;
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

/** Translates the overlay's and the module's paths in the compiler's errors to paths that the user can open. */
function withUserPaths({ root }: CourseFolder, stderr: string, places: ReadonlyMap<string, string>): string {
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
  return lines.join('\n');
}
