/** Distinguishes problems of the Go installation from errors in a student's code. */
import { access, constants } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { withGrants, type Sandbox } from '../../os/sandbox/sandbox.ts';
import { ownTemporaryFolder } from '../../os/work-folder.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { makeFolder } from '../../support/make-folder.ts';
import { runGo } from './go-tool.ts';

/**
 * Returns environment variables that replace unusable Go caches, for example if `HOME` is not writable. The
 * replacements are in the temporary folder, and are reused by later builds.
 * @throws LabError `environment`
 */
export async function goCaches(): Promise<Variables> {
  return (await findCaches()).replacements;
}

type Variables = Readonly<Record<string, string>>;

/** Returns the caches to use, and the variables that replace those of Go's that are unusable. */
async function findCaches(): Promise<{ build: string; modules: string; replacements: Variables }> {
  const { code, stdout, stderr } = await runGo(['env', 'GOCACHE', 'GOMODCACHE', 'GOPATH'], { cwd: '/' });
  if (code !== 0) throw new LabError('environment', describeEnvironmentProblem(stderr));
  const [build = '', modules = '', path = ''] = stdout.split('\n');
  const isUsable = {
    GOCACHE: await isUsableFolder(build, constants.W_OK),
    // A read-only module cache works if it already contains the modules.
    GOMODCACHE: await isUsableFolder(modules, constants.R_OK),
    GOPATH: path !== '',
  };
  const unusable = Object.entries(isUsable).flatMap(([name, is]) => (is ? [] : [name]));
  if (unusable.length === 0) return { build, modules, replacements: {} };
  const folder = await ownTemporaryFolder(`raft-lab-go-${process.getuid?.()}`).catch((cause: unknown) => {
    const message = `Go needs a writable HOME, or ${unusable.join(' and ')}. A temporary folder could not be created instead: ${messageOf(cause)}`;
    throw new LabError('environment', message, { cause });
  });
  const replacements = Object.fromEntries(unusable.map((name) => [name, join(folder, name.toLowerCase())]));
  return { build: replacements.GOCACHE ?? build, modules: replacements.GOMODCACHE ?? modules, replacements };
}

/**
 * Lets a sandbox use the grader's Go caches. It must run only the lab's own `go` commands, which execute no code of the
 * submission, because such code could read and alter what was compiled for other students.
 * @throws LabError `environment`
 */
export async function withGoCaches(sandbox: Sandbox): Promise<Sandbox> {
  // Root's caches are closed to a sandbox user.
  if (sandbox.user !== undefined) return sandbox;
  const { build, modules } = await findCaches();
  // The copy is the home folder, from which Go would take flags such as -toolexec.
  const variables = {
    GOCACHE: build,
    GOMODCACHE: modules,
    GOENV: 'off',
    GOTOOLCHAIN: 'local',
  };
  return withGrants(sandbox, { writable: [build], readable: [modules], variables });
}

async function isUsableFolder(folder: string, mode: number): Promise<boolean> {
  if (!isAbsolute(folder)) return false;
  try {
    await makeFolder(folder);
    await access(folder, mode | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Matches Go's errors for a module that has no checksum, may not be downloaded, or failed to download. */
export const missingModules =
  /missing go\.sum entry|module lookup disabled|no required module provides|: Get "https?:/;

/** Matches Go's output for errors in the code. Such errors name a file and line, or a package. */
const codeError = /\.(?:go|mod):\d|^# |^package |found packages /m;
const machineError =
  /no space left|quota exceeded|read-only file system|permission denied|too many open files|temporarily unavailable|cannot allocate memory|out of memory|signal: killed|does not match go tool version|C compiler .* not found|cannot find -l/i;

/**
 * Matches the compiler errors of one of the lab's own packages. Go compiles these only after the student's
 * package has compiled. An undefined name is excluded, because the student has to provide the course's API.
 */
const bridgeError = /^# \S+\/raft-lab(?:-node|\/raft)$(?![^]*\bundefined\b)/m;

/**
 * Explains a build failure that the environment or a limit of the lab caused. Returns undefined if the code is at fault, or if Go
 * printed nothing.
 * @param output the output of `go build`
 */
export function whyGoFailed(output: string): string | undefined {
  if (missingModules.test(output))
    return `Modules that the code or its go.mod requires are not in Go's cache. Fetch them once with "go mod download" in its module:\n\n${output.trim()}\n`;
  if (bridgeError.test(output))
    return `The code compiles, but the lab cannot call it, because it has changed a type of the course's skeleton. Restore that type:\n\n${output.trim()}\n`;
  // Ignore compiler errors when searching for machine errors. A compiler error quotes the student's code,
  // which could contain text such as "out of memory".
  const others = output.split('\n').filter((line) => !/\.go:\d+:\d+: (?!open |writing )/.test(line));
  const isCodeError = codeError.test(output) && !others.some((line) => machineError.test(line));
  return isCodeError || output.trim() === '' ? undefined : describeEnvironmentProblem(output);
}

function describeEnvironmentProblem(output: string): string {
  return `Go failed because of this machine, not because of the code. Check "go env", and the free disk and memory:\n\n${output.trim()}\n`;
}
