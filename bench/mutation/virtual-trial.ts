/** Runs the `VirtualTask` in its argument, and prints the result. It is a process because a mutant may never return. */
import { readFileSync } from 'node:fs';
import { casesWithoutCrashPoints } from '../../lab/conformance/cases/all-cases.ts';
import { caseKind } from '../../lab/conformance/fixture/expected-results.ts';
import { runChecks } from '../../lab/stages/checks/run-checks.ts';
import { violationOf } from '../../lab/sim/simulator/shrink-plan.ts';
import { loadGoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulate } from '../../lab/sim/sim-run.ts';
import { goSimulator } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { referenceSimulator } from '../../lab/sim/simulator/reference-simulator.ts';
import { cpuSeconds, searchForCpuTime } from '../support/cpu-search.ts';
import type { Outcome, VirtualTask } from './trial.ts';

const { stage, wasm, searchSeconds } = JSON.parse(process.argv[2] ?? '') as VirtualTask;
const { signal } = new AbortController();
const simulator =
  wasm === undefined
    ? referenceSimulator({ kind: 'reference' })
    : goSimulator(loadGoProgram(readFileSync(wasm)));

function outcomeOf(verdict: string | undefined): Outcome['outcome'] {
  if (verdict === 'fail') return 'killed';
  return verdict === 'pass' ? 'passed' : 'inconclusive';
}

async function conformance(): Promise<Outcome> {
  const checks = casesWithoutCrashPoints;
  const results = await runChecks(
    caseKind,
    checks,
    () => [{ checks, run: simulator.openCases({ signal }) }],
    { stopsAtFailure: true },
  );
  const failed = results.find((result) => result.outcome === 'failed');
  if (failed !== undefined) return { outcome: 'killed', detail: `${failed.name}: ${failed.rule}` };
  const count = (outcome: string): number => results.filter((result) => result.outcome === outcome).length;
  return {
    outcome: count('inconclusive') === 0 && count('passed') > 0 ? 'passed' : 'inconclusive',
    detail: `${count('passed')} test cases passed, ${count('inconclusive')} inconclusive`,
  };
}

async function simulation(): Promise<Outcome> {
  const {
    runs: [run],
    passed,
  } = (await searchForCpuTime(simulator, 1, searchSeconds)).evidence;
  if (run === undefined) return { outcome: 'passed', detail: `${passed} seeds` };
  const { verdict, facts } = run.judgement;
  return {
    outcome: outcomeOf(verdict),
    detail: `seed ${facts.plan.seed}: ${violationOf(run.judgement) ?? verdict}`,
  };
}

/** The default run of the stage `cluster`, with only the checks that a real node gets. */
async function simulatedCluster(): Promise<Outcome> {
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
