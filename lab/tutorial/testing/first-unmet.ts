/** Decides checkpoints in virtual time as `verify` does, but writes no reports and looks for no source lines. */
import { catalogue } from '../../conformance/api/catalogue.ts';
import { nodesStart } from '../../conformance/api/checks/start.ts';
import { failureHeadline, stuckHeadline } from '../../conformance/report/describe-failure.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { GuestError, type GuestProgram } from '../../sim/guest/guest.ts';
import { testCourseProgram } from '../../sim/raftgo/course-cases.ts';
import { examineGuest } from '../../sim/raftgo/guest-cluster.ts';
import { runSearchSeed, searchPlan } from '../../sim/search/search-seed.ts';
import { simulatedPart } from '../lab-end.ts';
import type { Step } from '../steps.ts';

export interface Unmet {
  /** The id of the step whose checkpoint has the check. */
  readonly step: string;
  readonly check: string;
  readonly seen: string;
}

const { signal } = new AbortController();

/** Runs the API checks and test cases of the steps in turn, and then the search of `labEnd`. */
export async function firstUnmet(
  program: GuestProgram,
  steps: readonly Step[],
  labEnd?: Step,
): Promise<Unmet | undefined> {
  for (const step of steps) {
    const unmet = await unlessUntestable(step, unmetCheck(program, step));
    if (unmet !== undefined) return unmet;
  }
  return labEnd && unlessUntestable(labEnd, unmetSeed(program, labEnd));
}

type Finding = Omit<Unmet, 'step'> | undefined;

async function unlessUntestable({ id }: Step, finding: Promise<Finding>): Promise<Unmet | undefined> {
  try {
    const found = await finding;
    return found && { step: id, ...found };
  } catch (error) {
    if (!(error instanceof GuestError || error instanceof NodeNotTestable)) throw error;
    return { step: id, check: 'virtual time', seen: error.message };
  }
}

async function unmetCheck(program: GuestProgram, step: Step): Promise<Finding> {
  const { api, cases, needs } = simulatedPart(step);
  const checks = catalogue.filter((check) => check === nodesStart || api.includes(check));
  const { findings, features } = await examineGuest(program, checks, signal);
  const missing = needs.find((need) => features.every((feature) => feature !== need));
  const failed = findings.find((finding) => finding.outcome === 'failed');
  if (missing !== undefined && failed?.check !== nodesStart.name) return { check: 'features', seen: missing };
  if (failed !== undefined) return { check: failed.check, seen: failed.seen };
  for (const finding of findings)
    if (finding.outcome === 'skipped' && finding.cause === 'earlier-failure')
      return { check: finding.check, seen: finding.reason };
  for await (const result of testCourseProgram(program, cases, signal, undefined, { features })) {
    if (result.outcome === 'failed') return { check: result.testCase.name, seen: failureHeadline(result) };
    if (result.outcome === 'inconclusive')
      return { check: result.testCase.name, seen: stuckHeadline(result) };
  }
  return undefined;
}

async function unmetSeed(program: GuestProgram, { search }: Step): Promise<Finding> {
  if (search === undefined) return undefined;
  const { seeds, faults: kinds, ...shape } = search;
  for (let seed = 1; seed <= seeds; seed += 1) {
    const plan = searchPlan(program, { ...shape, kinds, seed });
    const { verdict, violation, doubt } = await runSearchSeed({ seed, program, plan, stalls: 'all' });
    if (verdict !== 'pass') return { check: 'search', seen: `seed ${seed}: ${violation ?? doubt}` };
  }
  return undefined;
}
