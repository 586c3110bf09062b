/** Runs the `VirtualTask` in its argument, and prints the result. It is a process because a mutant may never return. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestResult } from '../../lab/conformance/runner/test-result.ts';
import type { SearchOptions } from '../../lab/sim/campaign/search-seeds.ts';
import { importFrom } from './lab-modules.ts';
import type { Outcome, VirtualTask } from './trial.ts';

const { lab, stage, wasm, searchSeconds } = JSON.parse(process.argv[2] ?? '') as VirtualTask;
const { signal } = new AbortController();
const program =
  wasm === undefined
    ? undefined
    : (await importFrom(lab, 'sim/raftgo/course-program')).loadCourseProgram(readFileSync(wasm));

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

function outcomeOf(verdict: string | undefined): Outcome['outcome'] {
  if (verdict === 'fail') return 'killed';
  return verdict === 'pass' ? 'passed' : 'inconclusive';
}

async function* caseResults(): AsyncGenerator<TestResult> {
  const { casesWithoutCrashPoints: cases } = await importFrom(lab, 'conformance/cases/all-cases');
  if (program !== undefined) {
    yield* (await importFrom(lab, 'sim/raftgo/course-cases')).testCourseProgram(program, cases, signal);
    return;
  }
  const { runCasesInVirtualTime } = await importFrom(lab, 'sim/conformance');
  yield* await runCasesInVirtualTime({ seed: 1, cases, stopsAtFailure: true });
}

async function conformance(): Promise<Outcome> {
  const results: TestResult[] = [];
  for await (const result of caseResults()) {
    if (result.outcome === 'failed' && result.testCase.isAdvice !== true)
      return { outcome: 'killed', detail: `${result.testCase.name}: ${result.rule}` };
    results.push(result);
  }
  const count = (outcome: string): number => results.filter((result) => result.outcome === outcome).length;
  return {
    outcome: count('inconclusive') === 0 && count('passed') > 0 ? 'passed' : 'inconclusive',
    detail: `${count('passed')} test cases passed, ${count('inconclusive')} inconclusive`,
  };
}

/** Older commits search only course code, and their stage passes these options. */
async function formerSearchOptions(): Promise<Partial<SearchOptions> | undefined> {
  if (existsSync(join(lab, 'lab/sim/search'))) return undefined;
  const { courseDefaults, courseKinds } = await importFrom(lab, 'sim/raftgo/course-plan');
  return { ...courseDefaults, kinds: courseKinds, stalls: 'all', seeds: 1e6 };
}

async function simulation(): Promise<Outcome> {
  const former = await formerSearchOptions();
  if (former !== undefined && program === undefined)
    return { outcome: 'skipped', detail: 'this commit simulates only course code' };
  const { searchSeeds } = await importFrom(lab, 'sim/campaign/search-seeds');
  const end = cpuSeconds() + searchSeconds;
  const { worst, info } = await searchSeeds(program ?? { kind: 'reference' }, {
    ...former,
    signal,
    firstSeed: 1,
    workers: 1,
    isTimeUp: () => cpuSeconds() >= end,
  });
  const detail =
    worst?.violation === undefined ? `${info.runs} seeds` : `seed ${worst.seed}: ${worst.violation}`;
  return { outcome: outcomeOf(worst?.verdict), detail };
}

/** The default run of the stage `cluster`, with only the checks that a real node gets. */
async function simulatedCluster(): Promise<Outcome> {
  const { simulate } = await importFrom(lab, 'sim/sim-run');
  const { verdict, finding } = await simulate({
    seed: 1,
    nodes: 5,
    durationMs: 60_000,
    rate: 400,
    blackBox: true,
    captured: true,
  });
  return { outcome: outcomeOf(verdict), detail: finding?.property ?? '1 run' };
}

const outcome = await { conformance, simulation, 'simulated-cluster': simulatedCluster }
  [stage]()
  .catch((error: unknown): Outcome => ({
    outcome: 'inconclusive',
    detail: String(error).split('\n')[0] ?? '',
  }));
process.stdout.write(JSON.stringify({ ...outcome, seconds: cpuSeconds() }), () => process.exit());
