/** Runs conformance test cases against course code or a guest in virtual time. */
import { realNode } from '../../../conformance/harness/settings.ts';
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import { noTranscript } from '../../../conformance/harness/transcript-line.ts';
import { NodeNotTestable } from '../../../conformance/fixture/node-not-testable.ts';
import {
  unprobedProfile,
  type ProbedProfile,
  type UnfinishedNode,
} from '../../../conformance/fixture/node-profiles.ts';
import { withShortStall } from '../../../conformance/fixture/short-stall.ts';
import { isUnmetCase, withTranscript, type CaseResult } from '../../../conformance/fixture/case-result.ts';
import { needsSnapshot, resultIfNotRunnable } from '../../../conformance/fixture/case-fixture.ts';
import type { RunSimulatedCase } from '../../../conformance/stages/case-simulator.ts';
import { isGuest } from '../guest/guest.ts';
import type { SourceTrace } from '../../../formats/recording/program-run.ts';
import { locate } from '../../../explain/marks/locate.ts';
import { requireNoForbiddenCall } from '../program/guest-errors.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { runAlone, withNewFixture, type Ended, type RunCase } from './run-alone.ts';
import { locateCase, located, traceOf, traceOfProbe, type Locate } from './replay-case.ts';
import { beyondLimit, failIfHung, prolonged } from './stuck-cases.ts';
import { SuiteWork, workMaxOf } from './suite-work.ts';

/** By whether the profile has a snapshot. The checkpoints of one call share them. */
const guestProfiles = new WeakMap<SimulatedProgram, Map<boolean, Ended<ProbedProfile>>>();

/**
 * Returns the function that runs one test case of a suite. Once course code has spent the suite's budget of work, the
 * remaining test cases are inconclusive. The function throws `SimulationError` if the code stops the simulator.
 * @param byNames finds the line of a failure if its recording cannot. Without it, no failure is replayed.
 * @param unfinished set in a checkpoint of the tutorial
 */
export function programCases(
  program: SimulatedProgram,
  signal: AbortSignal,
  byNames?: Locate,
  unfinished?: UnfinishedNode,
  work = new SuiteWork(program, workMaxOf(program, unfinished !== undefined)),
): RunSimulatedCase {
  const options = { program, unfinished, work };
  /** By whether the probe has a snapshot. */
  const probeTraces = new Map<boolean, SourceTrace>();
  const profiles = guestProfiles.get(program) ?? new Map<boolean, Ended<ProbedProfile>>();
  if (isGuest(program)) requireNoForbiddenCall(program);
  if (unfinished !== undefined) guestProfiles.set(program, profiles);
  const profileFor = async (testCase: TestCase): Promise<Ended<ProbedProfile>> => {
    if (unfinished !== undefined && testCase.withoutWrites === true)
      return { result: unprobedProfile(unfinished) };
    const withSnapshot = unfinished === undefined || needsSnapshot(testCase);
    const profile =
      profiles.get(withSnapshot) ??
      (await withNewFixture(options, (fixture) => fixture.profiles.standard(withSnapshot)));
    profiles.set(withSnapshot, profile);
    return profile;
  };
  return async (testCase) => {
    const probe = await profileFor(testCase).catch(throwWithReplay);
    return 'limit' in probe ? beyondLimit(program, testCase, probe.limit) : resultOf(testCase, probe.result);
  };

  async function throwWithReplay(error: unknown): Promise<never> {
    if (error instanceof NodeNotTestable && byNames !== undefined)
      error.replayed = locate(program, await probeTrace(false), { node: realNode }, () => undefined);
    throw error;
  }

  async function resultOf(testCase: TestCase, profile: ProbedProfile): ReturnType<RunCase> {
    const isRunnable = resultIfNotRunnable(testCase, profile) === undefined;
    const { excess } = work;
    if (excess !== undefined && isRunnable) return beyondLimit(program, testCase, excess);
    const run: RunCase = (chosen, traced) => runAlone({ ...options, traced }, profile, chosen, signal);
    const result = await run(testCase);
    if (result === undefined || byNames === undefined) return result;
    if (result.outcome !== 'inconclusive' || isGuest(program)) {
      if (!isShown(result, unfinished)) return result;
      if (result.outcome === 'inconclusive' && result.isBlockedByProbe === true) {
        const blocked = withTranscript(result, noTranscript);
        const trace = await probeTrace(profile.commands.obstacle === undefined);
        return { ...blocked, ...locateCase(program, blocked, trace, byNames) };
      }
      if (isRunnable)
        return located(
          program,
          result,
          unfinished === undefined ? testCase : withShortStall(testCase, result),
          run,
          byNames,
        );
      return {
        ...withProbeEvidence(result, profile),
        ...locateCase(program, result, await probeTrace(false), byNames),
      };
    }
    if (!isRunnable)
      return failIfHung(program, withProbeEvidence(result, profile), await probeTrace(false)) ?? result;
    return (await hangBehind(result, profile, run)) ?? result;
  }

  /** Course code may have hung in the test case, or in the probe that was to record a snapshot for it. */
  async function hangBehind(
    result: CaseResult,
    { commands }: ProbedProfile,
    run: RunCase,
  ): Promise<CaseResult | undefined> {
    const { testCase } = result;
    const [{ transcript }] = result.evidence;
    // A limit leaves no transcript. A correct node may hold its lock while its disk is stalled.
    if (transcript.length === 0 || testCase.failsDisk === true) return undefined;
    if (needsSnapshot(testCase) && commands.whyNoSnapshot !== undefined)
      return failIfHung(program, withTranscript(result, noTranscript), await probeTrace(true));
    const { trace } = await traceOf(prolonged(testCase), run);
    return trace && failIfHung(program, result, trace);
  }

  async function probeTrace(withSnapshot: boolean): Promise<SourceTrace> {
    const trace = probeTraces.get(withSnapshot) ?? (await traceOfProbe(options, withSnapshot));
    probeTraces.set(withSnapshot, trace);
    return trace;
  }
}

/** For a test case that has not run, because the probe failed. */
function withProbeEvidence(result: CaseResult, { failure }: ProbedProfile): CaseResult {
  if (failure === undefined) return result;
  const { evidence, output } = failure;
  return { ...withTranscript(result, evidence), output, ms: evidence.transcript.at(-1)?.atMs ?? 0 };
}

/** A checkpoint requires what is otherwise only advice, and also stops at a test case that gets stuck. */
function isShown(result: CaseResult, unfinished: UnfinishedNode | undefined): boolean {
  return unfinished === undefined ? result.outcome === 'failed' : isUnmetCase(result);
}
