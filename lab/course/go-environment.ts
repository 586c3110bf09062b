/** Keeps the faults of Go's environment apart from those of a student's code. */
import { access, constants } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { ownTemporaryFolder } from '../cluster/process/work-folder.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import { makeFolder } from '../support/make-folder.ts';
import { runGo } from './go-tool.ts';

/**
 * Variables that replace the caches which Go cannot use, as without a writable `HOME`. The replacements are among the
 * temporary files, and stay there for the next build.
 * @throws LabError `environment`
 */
export async function goCaches(): Promise<Readonly<Record<string, string>>> {
  const { code, stdout, stderr } = await runGo(['env', 'GOCACHE', 'GOMODCACHE', 'GOPATH'], { cwd: '/' });
  if (code !== 0) throw new LabError('environment', notTheCode(stderr));
  const [build = '', modules = '', path = ''] = stdout.split('\n');
  const isUsable = {
    GOCACHE: await isUsableFolder(build, constants.W_OK),
    // A read-only cache of modules serves as long as it has them.
    GOMODCACHE: await isUsableFolder(modules, constants.R_OK),
    GOPATH: path !== '',
  };
  const unusable = Object.entries(isUsable).flatMap(([name, is]) => (is ? [] : [name]));
  if (unusable.length === 0) return {};
  const folder = await ownTemporaryFolder(`raft-lab-go-${process.getuid?.()}`).catch((cause: unknown) => {
    const message = `Go needs a writable HOME, or ${unusable.join(' and ')}. The lab has no folder for them either: ${messageOf(cause)}`;
    throw new LabError('environment', message, { cause });
  });
  return Object.fromEntries(unusable.map((name) => [name, join(folder, name.toLowerCase())]));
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

/** Go has no sum of a module, may not ask for it, or got no answer. */
export const lacksModules =
  /missing go\.sum entry|module lookup disabled|no required module provides|: Get "https?:/;

/** Go places an error in the code by file and line, or by package. */
const inTheCode = /\.(?:go|mod):\d|^# |^package |found packages /m;
const inTheMachine =
  /no space left|quota exceeded|read-only file system|permission denied|too many open files|temporarily unavailable|cannot allocate memory|out of memory|signal: killed|does not match go tool version|C compiler .* not found|cannot find -l/i;

/**
 * Why a failed build says nothing about the code; undefined if the code is at fault, or if Go printed nothing.
 * @param output of `go build`
 */
export function whyGoFailed(output: string): string | undefined {
  if (lacksModules.test(output))
    return `Go does not have the modules that the code imports. Fetch them once with "go mod download" in its module:\n\n${output.trim()}\n`;
  // The compiler's own messages quote the code, which may hold any words.
  const others = output.split('\n').filter((line) => !/\.go:\d+:\d+: (?!open |writing )/.test(line));
  const isOfCode = inTheCode.test(output) && !others.some((line) => inTheMachine.test(line));
  return isOfCode || output.trim() === '' ? undefined : notTheCode(output);
}

function notTheCode(output: string): string {
  return `Go does not work on this machine, whatever the code. Check "go env", and the free disk and memory:\n\n${output.trim()}\n`;
}
