/** Compiles one of the lab's C programs on first use, and caches the executable under the hash of its source. */
import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { access, chmod, constants, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { whyNoLinux } from '../support/linux-facilities.ts';
import { makeWorkFolder, ownTemporaryFolder } from './work-folder.ts';

const compilers = ['cc', 'gcc', 'clang'];
/** Only ends a hang. It must exceed compiling a small program on a busy machine. */
const compileTimeoutMs = 120_000;

/**
 * Returns the path of the program's executable. It is in the first of these folders that can hold a program: the
 * checkout's `.cache`, the temporary directory, and the user's cache.
 * @param source the folder with the program's files
 * @throws an error that says why this machine cannot build the program
 */
export async function buildProgram(source: URL): Promise<string> {
  const sourceFolder = fileURLToPath(source);
  const why =
    whyNoLinux() ?? (['x64', 'arm64'].includes(process.arch) ? undefined : `this is ${process.arch}`);
  if (why !== undefined) throw new Error(`it needs Linux on x86-64 or arm64, and ${why}`);
  const files = (await readdir(sourceFolder)).filter((name) => /\.[ch]$/.test(name)).sort();
  const hash = createHash('sha256').update(process.arch);
  for (const name of files) hash.update(await readFile(join(sourceFolder, name)));
  const program = join(await cacheFolder(), `${basename(sourceFolder)}-${hash.digest('hex').slice(0, 16)}`);
  if (existsSync(program)) return program;
  // Several processes may build at once. Each writes its own file, and the rename is atomic.
  const output = `${program}.${randomUUID()}`;
  try {
    await compile(
      sourceFolder,
      files.filter((name) => name.endsWith('.c')),
      output,
    );
    await chmod(output, 0o755);
    await rename(output, program);
  } finally {
    await rm(output, { force: true });
  }
  return program;
}

/** Whether an executable runs without a dynamic loader, whose path would be in its first page. */
export async function isStatic(program: string): Promise<boolean> {
  return !(await readFile(program)).subarray(0, 4_096).includes('/ld-');
}

async function cacheFolder(): Promise<string> {
  const inCheckout = fileURLToPath(new URL('../../.cache/programs', import.meta.url));
  const isCheckout = import.meta.url.endsWith('.ts');
  if (isCheckout && (await canRunFrom(inCheckout, mkdir(inCheckout, { recursive: true })))) return inCheckout;
  const temporary = await ownTemporaryFolder(`raft-lab-programs-${process.getuid?.() ?? 0}`);
  if (await canRunFrom(temporary)) return temporary;
  const { XDG_CACHE_HOME: cache = '' } = process.env;
  const ofUser = join(isAbsolute(cache) ? cache : join(homedir(), '.cache'), 'raft-lab/programs');
  if (await canRunFrom(ofUser, makeWorkFolder(ofUser))) return ofUser;
  throw new Error(
    `${temporary} and ${ofUser} are mounted noexec or are not writable; set TMPDIR to a folder from which programs may run`,
  );
}

/** On a file system that is mounted noexec, the kernel denies every file the permission to execute. */
async function canRunFrom(folder: string, created?: Promise<unknown>): Promise<boolean> {
  const probe = join(folder, `probe-${randomUUID()}`);
  try {
    await created;
    await writeFile(probe, '', { mode: 0o700 });
    await access(probe, constants.X_OK).finally(() => rm(probe));
    return true;
  } catch {
    return false;
  }
}

/** Links statically if the C library allows it, because only a static executable runs in every container. */
async function compile(sourceFolder: string, sources: readonly string[], output: string): Promise<void> {
  let failure: string | undefined;
  for (const compiler of compilers)
    for (const linking of [['-static'], []]) {
      try {
        const options = { cwd: sourceFolder, timeout: compileTimeoutMs };
        await promisify(execFile)(
          compiler,
          // C23, by the name that the older compilers of autograders' images know too.
          ['-std=gnu2x', '-O1', ...linking, '-o', output, ...sources],
          options,
        );
        return;
      } catch (error) {
        const { code, stderr = '' } = error as { readonly code?: unknown; readonly stderr?: string };
        const line = stderr.split('\n').find((text) => text.includes('error')) ?? 'no error message';
        if (code !== 'ENOENT') failure = `${compiler} could not compile it: ${line}`;
      }
    }
  throw new Error(failure ?? 'no C compiler is installed');
}
