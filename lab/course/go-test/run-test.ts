/** Runs one test of a test program that `buildTests` built, with one seed. */
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { LabError } from '../../support/lab-error.ts';
import { testLimits, type TestLimits } from './test-limits.ts';
import { TestOutput, type TestEnd } from './test-output.ts';

export interface RunOptions {
  /** Whether the student's goroutines are stalled at random. True by default. */
  readonly stalls?: boolean;
  /** Variables that the test gets besides those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  readonly limits?: TestLimits;
  readonly signal?: AbortSignal | undefined;
  /** Receives what the test prints, on both standard output and standard error. */
  readonly output?: NodeJS.WritableStream;
}

/** Resolves with undefined if `signal` aborted the test. */
export async function runTest(
  program: string,
  test: string,
  seed: number,
  options: RunOptions = {},
): Promise<TestEnd | undefined> {
  const { limits = testLimits, output } = options;
  const reader = new TestOutput(test);
  const args = ['-test.v=test2json', `-test.timeout=${limits.virtualMinutes}m`, `-test.run=^${test}$`];
  const exit = await runProgram(program, args, seed, options, (text) => {
    const printed = reader.add(text);
    return output?.write(printed) === false ? output : undefined;
  });
  return options.signal?.aborted === true ? undefined : reader.end(exit, limits);
}

/** Lists the tests whose names match `pattern`, a regular expression as for `go test -run`. */
export async function listTests(
  program: string,
  pattern: string,
  options: RunOptions = {},
): Promise<{ readonly tests: string[] } | { readonly problem: string }> {
  let output = '';
  const { code } = await runProgram(program, [`-test.list=${pattern}`], 1, options, (text) => {
    output = (output + text).slice(-listBytesMax);
    return undefined;
  });
  if (options.signal?.aborted === true)
    throw new LabError('interrupted', 'interrupted before the first test');
  return code === 0 ? { tests: output.match(/^Test[\p{L}\p{N}_]*$/gmu) ?? [] } : { problem: output.trim() };
}

const listBytesMax = 2 ** 18;

/**
 * Runs the program in an empty folder of its own, because some solutions write log files.
 * @param onOutput returns a stream if the program must wait until that stream has drained
 */
async function runProgram(
  program: string,
  args: readonly string[],
  seed: number,
  { stalls = true, env, limits = testLimits, signal }: RunOptions,
  onOutput: (text: string) => NodeJS.WritableStream | undefined,
): Promise<{ readonly code: number | null; readonly signal: string | null }> {
  const folder = await mkdtemp(join(dirname(program), 'run-'));
  try {
    const cwd = join(folder, 'raft');
    await mkdir(cwd);
    const child = spawn(program, args, {
      cwd,
      env: {
        // Many solutions enable their prints with an environment variable.
        ...process.env,
        ...env,
        PWD: cwd,
        TMPDIR: folder,
        [programVariable]: program,
        GOMAXPROCS: '1',
        GOGC: 'off',
        GOMEMLIMIT: 'off',
        GOTRACEBACK: 'single',
        GODEBUG: 'randseednop=0,asyncpreemptoff=1',
        RAFT_LAB_SEED: String(seed),
        RAFT_LAB_STALLS: stalls ? '1' : '0',
        RAFT_LAB_TICK_CPU_SECONDS: String(limits.tickCpuSeconds),
        RAFT_LAB_CPU_SECONDS: String(limits.cpuSeconds),
        RAFT_LAB_MEMORY_BYTES: String(limits.memoryBytes),
      },
      // The edited runtime writes standard error to standard output, which keeps the prints in order.
      stdio: ['ignore', 'pipe', 'ignore'],
      // Ctrl-C must not reach the test, which would then look as if it had failed.
      detached: true,
      killSignal: 'SIGKILL',
      timeout: limits.realMs,
      signal,
    });
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      const full = onOutput(text);
      if (full === undefined) return;
      child.stdout.pause();
      const resume = (): void => {
        for (const event of streamEvents) full.off(event, resume);
        child.stdout.resume();
      };
      for (const event of streamEvents) full.on(event, resume);
    });
    return await new Promise((resolve, reject) => {
      child.on('error', (cause) => {
        if (cause.name !== 'AbortError')
          reject(new LabError('environment', `the tests could not be started: ${cause.message}`, { cause }));
      });
      child.once('close', (code, by) => resolve({ code, signal: by }));
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const streamEvents = ['drain', 'error', 'close'];

/** This environment variable holds the path of the test program. The watchdog finds running tests by it. */
export const programVariable = 'RAFT_LAB_TESTS';
