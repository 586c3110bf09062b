/** Runs the installed `go` command. */
import { spawn } from 'node:child_process';
import type { BuildLimits } from '../../hosts/build-watch.ts';
import { confine } from '../../os/sandbox/confine.ts';
import type { Sandbox } from '../../os/sandbox/sandbox.ts';
import { sandboxEnvironment } from '../../os/sandbox/variables.ts';
import { LabError } from '../../support/lab-error.ts';

interface GoResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface GoOptions {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  /** Limits the memory and the CPU time of each compiler. */
  readonly limits?: Pick<BuildLimits, 'memoryBytes' | 'timeMs'> | undefined;
  /** Set for a submission, whose go.mod and includes could otherwise name any file. */
  readonly sandbox?: Sandbox | undefined;
}

const oldestMinor = 16;

/**
 * Environment variables that override the user's Go settings. `GOFLAGS` is a single space. If it were empty,
 * Go would treat it as unset and use the value stored by `go env -w`.
 */
export const goSettings = { GO111MODULE: 'on', GOFLAGS: ' ', GOWORK: 'off', CGO_ENABLED: '0' };

/** A sandbox's home folder is the submission's copy. Without a folder for its settings, Go leaves no counters there. */
const withoutTelemetry = { XDG_CONFIG_HOME: '/dev/null' };

/** Go prints this if a package needs cgo. TinyKV's storage engine does, and some solutions import it. */
export const needsC = 'build constraints exclude all Go files';
/** Flags that link a cgo build statically, so that the program runs in any container. */
export const staticWithC = ['-tags=netgo,osusergo', '-ldflags=-linkmode=external -extldflags=-static'];

/**
 * Runs `go`, and resolves when all its processes have exited. Rejects with a `LabError` if Go is missing or
 * `signal` aborts.
 */
export function runGo(args: readonly string[], options: GoOptions): Promise<GoResult> {
  const { cwd, env, signal, limits, sandbox } = options;
  const limited =
    limits &&
    `ulimit -d ${limits.memoryBytes / 2 ** 10} && ulimit -t ${Math.ceil(limits.timeMs / 1_000)} && exec go "$@"`;
  const go = limited === undefined ? (['go'] as const) : (['/bin/sh', '-c', limited, 'sh'] as const);
  const [program, ...first] = sandbox === undefined ? go : confine(sandbox, go, cwd);
  return new Promise((resolve, reject) => {
    // A separate process group lets one signal stop Go and its compilers.
    const child = spawn(program, [...first, ...args], {
      cwd,
      // Set PWD, so that Go does not resolve symlinks in its working directory. Go compares the paths in the
      // `-overlay` file as text, so they would not match a resolved directory.
      env: {
        ...(sandbox === undefined ? process.env : { ...sandboxEnvironment(sandbox), ...withoutTelemetry }),
        ...goSettings,
        PWD: cwd,
        ...env,
      },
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
        reject(new LabError('interrupted', 'interrupted while building your Raft'));
      else resolve({ code, ...texts });
    });
  });
}

function whyNoGo({ code, message }: NodeJS.ErrnoException): string {
  return code === 'ENOENT'
    ? 'The lab builds your Raft with Go, and there is no "go" in PATH. Install it (https://go.dev/dl), or add its folder to PATH.'
    : `"go" could not be started: ${message}`;
}

/** Returns Go's minor version, such as 22. Rejects if that version does not support `-overlay`. */
export async function goVersion(options: GoOptions): Promise<number> {
  const { stdout, stderr } = await runGo(['version'], options);
  const [named, minor] = /\bgo1\.(\d+)\S*/.exec(stdout) ?? [];
  // Development builds of Go have no version number.
  if (named === undefined && /\bdevel\b/.test(stdout)) return Infinity;
  if (named === undefined)
    throw new LabError('environment', `The output of "go version" contains no version: ${stdout}${stderr}`);
  if (Number(minor) < oldestMinor)
    throw new LabError(
      'environment',
      `--course needs Go 1.${oldestMinor} or newer, and "go" is ${named}. Install a newer one (https://go.dev/dl): your code need not change.`,
    );
  return Number(minor);
}
