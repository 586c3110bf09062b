/** Runs the Go that is installed. */
import { spawn } from 'node:child_process';
import { LabError } from '../support/lab-error.ts';

interface GoEnd {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface GoOptions {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
}

const oldestMinor = 16;

/**
 * Settings of the user's own Go programs have no say here. `GOFLAGS` is a space: for an empty variable Go uses what
 * `go env -w` has stored.
 */
export const ownSettings = { GO111MODULE: 'on', GOFLAGS: ' ', GOWORK: 'off', CGO_ENABLED: '0' };

/** What Go prints if a package has parts in C, as the store of TinyKV has, which some solutions import. */
export const needsC = 'build constraints exclude all Go files';
/** Flags for a build with `CGO_ENABLED=1` whose program runs in any container. */
export const staticWithC = ['-tags=netgo,osusergo', '-ldflags=-linkmode=external -extldflags=-static'];

/** Resolves when none of its processes is left. Rejects with a `LabError` if there is no Go, or if `signal` ended it. */
export function runGo(args: readonly string[], { cwd, env, signal }: GoOptions): Promise<GoEnd> {
  return new Promise((resolve, reject) => {
    // In a group of its own, whose compilers end with it.
    const child = spawn('go', args, {
      cwd,
      // Go compares the paths of an overlay with its working directory as text. Without PWD it resolves links.
      env: { ...process.env, ...ownSettings, PWD: cwd, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    const interrupt = (): void => {
      if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGINT');
    };
    signal?.addEventListener('abort', interrupt);
    if (signal?.aborted === true) interrupt();
    const texts = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => (texts[name] += text));
    child.once('error', (error) => reject(new LabError('environment', whyNoGo(error), { cause: error })));
    child.once('close', (code) => {
      signal?.removeEventListener('abort', interrupt);
      if (signal?.aborted === true)
        reject(new LabError('interrupted', 'interrupted while your Raft was built'));
      else resolve({ code, ...texts });
    });
  });
}

function whyNoGo({ code, message }: NodeJS.ErrnoException): string {
  return code === 'ENOENT'
    ? '--course builds your Raft with Go, and there is no "go" in PATH. Install it (https://go.dev/dl), or add its folder to PATH.'
    : `"go" could not be started: ${message}`;
}

/** The minor number of Go's version, such as 22. Rejects if it is too old for `-overlay`. */
export async function goVersion(options: GoOptions): Promise<number> {
  const { stdout, stderr } = await runGo(['version'], options);
  const [named, minor] = /\bgo1\.(\d+)\S*/.exec(stdout) ?? [];
  // A version of Go's own developers has no number.
  if (named === undefined && /\bdevel\b/.test(stdout)) return Infinity;
  if (named === undefined)
    throw new LabError('environment', `"go version" does not say which one it is: ${stdout}${stderr}`);
  if (Number(minor) < oldestMinor)
    throw new LabError(
      'environment',
      `--course needs Go 1.${oldestMinor} or newer, and "go" is ${named}. Install a newer one (https://go.dev/dl): your code need not change.`,
    );
  return Number(minor);
}
