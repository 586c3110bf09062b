/** Runs one test of a test program that `buildTests` built, with one seed. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BuildEnd } from '../../../hosts/build-watch.ts';
import { signalTo } from '../../../os/proc.ts';
import { usageOfGroup } from '../../../os/ps.ts';
import { LabError } from '../../../support/lab-error.ts';
import { hasLinuxFacilities } from '../../../support/linux-facilities.ts';
import { shellWord } from '../../../support/shell-word.ts';
import { laterLabLimits, testLimits, type TestLimits } from './test-limits.ts';
import { crash, stackLinesMax, TestOutput, type Exit, type TestEnd } from './test-output.ts';
import type { TestSuite } from './test-suite.ts';
import { LineRedactor } from '../../../support/line-redactor.ts';

export interface TestProgram {
  readonly suite: TestSuite;
  /** Holds `programFile`, and the tester's servers in `main`. */
  readonly folder: string;
  /** In real time, there are neither seeds nor stalls. */
  readonly clock: 'virtual' | 'real';
  /** False if added prints may change a run, because this version of Go cannot be edited to prevent that. */
  readonly isPrintSafe: boolean;
}

export const programFile = 'raft.test';
/** This environment variable holds the folder of the test program. The watchdog finds running tests by it. */
export const programVariable = 'RAFT_LAB_TESTS';

export interface GoTestRunOptions {
  /** Whether the student's goroutines are stalled at random. True by default. */
  readonly stalls?: boolean | undefined;
  /** Variables that the test gets besides those of this process. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly limits?: TestLimits;
  readonly signal?: AbortSignal | undefined;
  /** Receives what the test prints, on both standard output and standard error. */
  readonly output?: NodeJS.WritableStream | undefined;
  /** Runs a shell command in isolation. By default, the test is a child process with the user's rights. */
  readonly sandbox?:
    | ((line: string, directory: string, signal?: AbortSignal) => Promise<BuildEnd>)
    | undefined;
}

/** Resolves with undefined if `signal` aborted the test. */
export async function runTest(
  program: TestProgram,
  test: string,
  seed: number,
  options: GoTestRunOptions = {},
): Promise<TestEnd | undefined> {
  const { limits = program.suite.isLaterLab ? laterLabLimits : testLimits, output } = options;
  const reader = new TestOutput(test, program.suite);
  const redactor = new LineRedactor();
  // In virtual time, the package `seeded` ends the test first, and says where it hangs.
  const minutes = limits.testMinutes + Number(program.clock === 'virtual');
  const args = ['-test.v=test2json', `-test.timeout=${minutes}m`, `-test.run=^${test}$`];
  const exit = await runProgram(program, args, seed, { ...options, limits }, (text) => {
    const printed = reader.add(redactor.push(text));
    return output?.write(printed) === false ? output : undefined;
  });
  const rest = reader.add(redactor.flush());
  output?.write(rest);
  return options.signal?.aborted === true ? undefined : reader.end(exit, limits);
}

/** Lists the tests whose names match `pattern`, a regular expression as for `go test -run`. */
export async function listTests(
  program: TestProgram,
  pattern: string,
  options: GoTestRunOptions = {},
): Promise<{ readonly tests: string[] } | { readonly problem: string }> {
  let output = '';
  const limits = { ...testLimits, realMs: listMs };
  const exit = await runProgram(program, [`-test.list=${pattern}`], 1, { ...options, limits }, (text) => {
    output = (output + text).slice(-listBytesMax);
    return undefined;
  });
  if (options.signal?.aborted === true)
    throw new LabError('interrupted', 'interrupted before the first test');
  return exit === 0 ? { tests: output.match(/^Test[\p{L}\p{N}_]*$/gmu) ?? [] } : { problem: output.trim() };
}

const listBytesMax = 2 ** 18;
/** Listing runs no test, so even on a busy machine only a program that hangs at its start takes this long. */
const listMs = 60_000;

/** Returns a stream if the program must wait until that stream has drained. */
type OnOutput = (text: string) => NodeJS.WritableStream | undefined;

/** Runs the program in a folder of its own, because some solutions write log files. */
async function runProgram(
  { folder, clock, suite }: TestProgram,
  args: readonly string[],
  seed: number,
  options: GoTestRunOptions,
  onOutput: OnOutput,
): Promise<Exit> {
  const { stalls = true, limits = testLimits, sandbox, signal } = options;
  const run = `run-${randomUUID()}`;
  const seeding = [
    'GOMAXPROCS=1 GOGC=off GOMEMLIMIT=off GODEBUG=randseednop=0,asyncpreemptoff=1',
    `RAFT_LAB_SEED=${seed} RAFT_LAB_STALLS=${Number(stalls)}`,
    `RAFT_LAB_TICK_CPU_SECONDS=${limits.tickCpuSeconds} RAFT_LAB_CPU_SECONDS=${limits.cpuSeconds}`,
    `RAFT_LAB_MINUTES=${limits.testMinutes}`,
    ...Object.entries(limits.work).map(([name, count]) => `RAFT_LAB_${name.toUpperCase()}=${count}`),
  ];
  const working = shellWord(join(run, suite.data?.workingFolder ?? 'src/lab'));
  // Only Linux enforces this limit, and every sandbox runs there. If the user's own limit is lower, that one stays.
  const isLimited = sandbox !== undefined || hasLinuxFacilities();
  const memoryLimit = isLimited ? `ulimit -d ${limits.memoryBytes / 2 ** 10} 2>/dev/null; ` : '';
  const line = [
    `ulimit -c 0; ${memoryLimit}top=$PWD`,
    `command -p mkdir -p ${working} && cd ${working}`,
    // The tester of 2026 looks for its servers in src/main.
    clock === 'real' ? 'command -p ln -s "$top/main" ../main' : `export ${seeding.join(' ')}`,
    // A tester prints the names of its temporary files, so these must be the same in a replay.
    'export TMPDIR=../.. GOTRACEBACK=single',
    `exec "$top/${programFile}" ${args.map(shellWord).join(' ')} 2>&1`,
  ].join(' && ');
  try {
    if (sandbox === undefined) return await runChild(line, folder, options, onOutput);
    // A sandbox reports no exit code, and keeps only the end of the output. The stacks of a crash would fill that.
    const untilCrash = `/${crash.source}/ && !at { at = NR } at && NR >= at + ${stackLinesMax} { exit } { print }`;
    const script = `(${line}) >${run}.out; code=$?; command -p awk '${untilCrash}' ${run}.out; printf '\\nexit %s\\n' $code`;
    const { problem, output } = await sandbox(script, folder, signal);
    const last = /\nexit (\d+)\n$/.exec(output);
    onOutput(output.slice(0, last?.index));
    const code = Number(last?.[1]);
    return problem === undefined && code < shellErrorsFrom ? code : { stopped: problem ?? 'it was killed' };
  } finally {
    for (const name of [run, `${run}.out`])
      await rm(join(folder, name), { recursive: true, force: true, maxRetries: 3 });
  }
}

/** From this exit code on, a shell reports a program that it could not start or that a signal ended. */
const shellErrorsFrom = 126;
const streamEvents = ['drain', 'error', 'close'];

function runChild(
  line: string,
  cwd: string,
  { env, limits = testLimits, signal }: GoTestRunOptions,
  onOutput: OnOutput,
): Promise<Exit> {
  const child = spawn('/bin/sh', ['-c', line], {
    cwd,
    // Many solutions enable their prints with an environment variable.
    env: { ...process.env, ...env, [programVariable]: cwd },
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
  const { pid } = child;
  const exited = new AbortController();
  let exceeded: Exit | undefined;
  child.once('exit', () => {
    exited.abort();
    // A test that ends early leaves its servers running.
    if (pid !== undefined) signalTo(-pid, 'SIGKILL');
  });
  if (pid !== undefined && !hasLinuxFacilities())
    void watchMemory(pid, limits, exited.signal).then((exit) => {
      exceeded = exit;
      child.kill('SIGKILL');
    });
  return new Promise((resolve, reject) => {
    child.on('error', (cause) => {
      if (cause.name !== 'AbortError')
        reject(new LabError('environment', `the tests could not be started: ${cause.message}`, { cause }));
    });
    child.once('close', (code, by) => resolve(code ?? exceeded ?? { stopped: `it was killed by ${by}` }));
  });
}

const memoryPollMs = 500;

/** Resolves with the reason to stop a test, or with undefined once `exited` is aborted. */
async function watchMemory(
  group: number,
  limits: TestLimits,
  exited: AbortSignal,
): Promise<Exit | undefined> {
  while (await sleep(memoryPollMs, true, { signal: exited }).catch(() => false)) {
    const usage = await usageOfGroup(group);
    if (usage === undefined) return { stopped: 'its memory cannot be limited, because "ps" does not work' };
    if (usage.residentBytes > limits.memoryBytes) return 'out-of-memory';
  }
  return undefined;
}
