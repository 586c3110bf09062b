/** `raft-lab sim --course DIR --go-test PATTERN`: runs the course's own tests in virtual time, by seed. */
import { worstExitCode } from '../../check/exit-code.ts';
import { describeCourseCode } from '../../teach/raftgo/later-labs.ts';
import { describeRuns } from '../../teach/stages/course-tests/conclude-tests.ts';
import { courseTestsStage } from '../../teach/stages/course-tests-stage.ts';
import { exitCodeOf } from '../../stages/result.ts';
import { usage } from '../../support/lab-error.ts';
import { inconclusiveExitCode } from '../exit-codes.ts';
import { interruptSignal } from '../interrupt.ts';
import { logLine, printLine } from '../log-line.ts';
import { printCase, printFailure } from '../print-failure.ts';
import { seedMax } from '../../support/seed-max.ts';
import { progressLine } from '../progress-line.ts';

interface GoTestOptions {
  readonly course: string;
  readonly env: Readonly<Record<string, string>>;
  readonly goTest: string;
  readonly seeds: number;
  readonly firstSeed: number;
  readonly seed?: number | undefined;
  readonly stalls: boolean;
  readonly workers: number;
  readonly json: boolean;
  readonly verbose: boolean;
}

/** @param given the flags on the command line. The stage has defaults of its own for real time. */
export async function goTest(
  options: GoTestOptions,
  given: ReadonlySet<string | undefined>,
): Promise<number> {
  const { seed, json } = options;
  const [firstSeed, seeds] = seed === undefined ? [options.firstSeed, options.seeds] : [seed, 1];
  if (firstSeed + seeds - 1 > seedMax) throw usage(`The last seed must be at most ${seedMax}.`);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const {
    checks,
    evidence,
    screen,
    notes = [],
  } = await (seed === undefined ? search(options, given, signal) : replay(options, seed, signal));
  const interrupted = signal.aborted;
  const outcome = interrupted && evidence.outcome === 'passed' ? 'inconclusive' : evidence.outcome;
  const node = await describeCourseCode(options.course);
  const runs = `${describeRuns(evidence.runs)}${interrupted ? '; interrupted' : ''}`;
  if (json) printLine(JSON.stringify({ ...evidence, outcome, interrupted }, undefined, 2));
  else if (screen !== undefined) printFailure({ ...screen, node, counts: [['runs', runs]] });
  else
    printLine(
      ['', `${outcome === 'passed' ? 'PASS' : 'UNDECIDED'}  ${node}, runs: ${runs}`, ...notes].join('\n'),
    );
  return worstExitCode([exitCodeOf({ checks }), outcome === 'inconclusive' ? inconclusiveExitCode : 0]);
}

type Ending = ReturnType<typeof courseTestsStage>;

function stageOptions({ goTest: pattern, stalls }: GoTestOptions): Parameters<typeof courseTestsStage>[2] {
  return { pattern, stalls, timeMs: Infinity, mustRun: true };
}

async function search(
  options: GoTestOptions,
  given: ReadonlySet<string | undefined>,
  signal: AbortSignal,
): Ending {
  let progress = '';
  using _ = progressLine(() => progress);
  return await courseTestsStage(
    options,
    { signal, onProgress: (text) => (progress = text) },
    {
      ...stageOptions(options),
      firstSeed: options.firstSeed,
      seeds: given.has('--seeds') ? options.seeds : undefined,
      workers: given.has('--workers') ? options.workers : undefined,
      onProblem: (description) => printCase(description, { verbose: options.verbose, json: true }),
    },
  );
}

function replay(options: GoTestOptions, firstSeed: number, signal: AbortSignal): Ending {
  logLine(`Building the tests of ${options.course} …`);
  const output = options.json ? process.stderr : process.stdout;
  return courseTestsStage(
    options,
    { signal, logLine },
    { ...stageOptions(options), firstSeed, seeds: 1, workers: 1, output },
  );
}
