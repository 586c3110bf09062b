/** `raft-lab sim --course DIR --go-test PATTERN`: runs the course's own tests in virtual time, by seed. */
import { commandFor, describeNode, nodeSpec } from '../cluster/node-spec.ts';
import { reportProgress } from '../support/report-progress.ts';
import { buildTests, type TestProgram } from '../course/go-test/build-tests.ts';
import { listTests, type RunOptions } from '../course/go-test/run-test.ts';
import { emptyTally, searchSeeds, type Problem, type Tally } from '../course/go-test/search-seeds.ts';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printLine } from './log-line.ts';
import { printCase, printFailure } from './print-failure.ts';
import { seedMax } from '../formats/plan/generate/generate-plan.ts';
import { progressLine } from './progress-line.ts';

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

const exitCodes = { passed: 0, failed: 1, inconclusive: inconclusiveExitCode };
const listedSeedsMax = 5;

export async function goTest(options: GoTestOptions): Promise<number> {
  const { course, env, seed, stalls, json } = options;
  const [firstSeed, seeds] = seed === undefined ? [options.firstSeed, options.seeds] : [seed, 1];
  if (firstSeed + seeds - 1 > seedMax) throw usage(`The last seed must be at most ${seedMax}.`);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  await using program = await build(course, signal);
  if (!program.isPrintSafe) logLine('With this version of Go, adding prints may change the run of a seed.');
  const tests = await matchingTests(program, options.goTest, { env, signal });
  const tally = emptyTally();
  const search = { tests, firstSeed, seeds, stalls, env, signal };
  if (seed === undefined) {
    using _ = progressLine(() => describeRuns(tally, seeds * tests.length));
    const onProblem = (problem: Problem): void =>
      printCase(describeProblem(problem), { verbose: options.verbose, json: true });
    await searchSeeds(program.path, { ...search, workers: options.workers, onProblem }, tally);
  } else {
    const output = json ? process.stderr : process.stdout;
    await searchSeeds(program.path, { ...search, workers: 1, output }, tally);
  }
  const outcome = outcomeOf(tally, signal.aborted);
  const problems = tally.problems.map((problem) => ({ ...problem, replay: replayCommand(options, problem) }));
  const result = { outcome, tests, firstSeed, seeds, interrupted: signal.aborted, ...tally, problems };
  const runs = `${describeRuns(tally, seeds * tests.length)}${signal.aborted ? '; interrupted' : ''}`;
  const node = describeNode(nodeSpec({ course }));
  const [first, ...others] = problems.toSorted(
    (a, b) => Number(b.outcome === 'failed') - Number(a.outcome === 'failed'),
  );
  if (json) printLine(JSON.stringify(result, undefined, 2));
  else if (first === undefined)
    printLine(`\n${outcome === 'passed' ? 'PASS' : 'UNDECIDED'}  ${node}, ${runs}`);
  else
    printFailure({
      verdict: outcome === 'failed' ? 'fail' : 'undecided',
      headline: problemTitle(first),
      node,
      facts: [['reason', first.reason]],
      others: others.map(describeProblem),
      counts: [['runs', runs]],
      links: [['replay', first.replay]],
    });
  return exitCodes[outcome];
}

async function build(course: string, signal: AbortSignal): Promise<TestProgram> {
  using _ = reportProgress(logLine, `Building the tests of ${course}`);
  return await buildTests(course, signal);
}

/** @throws LabError `usage` if no test matches. Plain `go test` would pass in that case. */
async function matchingTests({ path }: TestProgram, pattern: string, options: RunOptions): Promise<string[]> {
  const matching = await listTests(path, pattern, options);
  if ('tests' in matching && matching.tests.length > 0) return matching.tests;
  const all = await listTests(path, '.', options);
  if ('problem' in all) throw usage(`The test program ends before it runs any test:\n\n${all.problem}\n`);
  const why = 'problem' in matching ? 'is not a regular expression' : 'matches no test';
  throw usage(`--go-test ${shellWord(pattern)} ${why}. The tests are:\n  ${all.tests.join('\n  ')}`);
}

/** Tests pass only if every run took place and ended, and at least one of them checked something. */
function outcomeOf({ runs }: Tally, wasInterrupted: boolean): keyof typeof exitCodes {
  if (runs.failed > 0) return 'failed';
  return wasInterrupted || runs.inconclusive > 0 || runs.passed === 0 ? 'inconclusive' : 'passed';
}

function replayCommand({ course, env, stalls }: GoTestOptions, { test, seeds }: Problem): string {
  const flags = `--go-test ${shellWord(`^${test}$`)} --seed ${seeds[0]}`;
  return `${commandFor('sim', nodeSpec({ course, env }))} ${flags}${stalls ? '' : ' --no-stalls'}`;
}

function describeProblem(problem: Problem): string {
  return `${problemTitle(problem)}: ${problem.reason}`;
}

function problemTitle({ test, outcome, seeds }: Problem): string {
  const more = seeds.length > listedSeedsMax ? ` and ${seeds.length - listedSeedsMax} more` : '';
  const listed = `${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, listedSeedsMax).join(', ')}${more}`;
  return `${test} ${outcome === 'failed' ? 'failed' : 'has no result'} with ${listed}`;
}

function describeRuns({ runs }: Tally, planned: number): string {
  const counts = Object.entries(runs).filter(([outcome, count]) => count > 0 || outcome === 'passed');
  const done = counts.reduce((sum, [, count]) => sum + count, 0);
  return `${done} of ${planned} runs: ${counts.map(([outcome, count]) => `${count} ${outcome}`).join(', ')}`;
}
