/** Presents a selection as a checkpoint: what the node does not do yet is unfinished work, not a skipped test. */
import { listed } from '../../check/format.ts';
import { catalogue } from '../../conformance/api/catalogue.ts';
import { nodesStart } from '../../conformance/api/checks/start.ts';
import { NodeNotTestable } from '../../conformance/fixture/node-not-testable.ts';
import { isWaivable } from '../../conformance/fixture/case-result.ts';
import { findException } from '../../formats/history/find-exception.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { inconclusiveStage, isUnmet, skippedStage, type StageResult } from '../../stages/result.ts';
import type { Search } from '../../stages/search/search.ts';
import {
  selectionStage,
  type SelectionEvidence,
  type SelectionOptions,
  type SelectionResult,
} from '../stages/selection-stage.ts';
import type { Selection } from '../stages/selection.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { Host, Test } from '../../stages/testbed/host.ts';
import { clockFor, simulatorIn } from '../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { jobAttemptsMax } from '../../support/overload.ts';
import { SimulationError } from '../../sim/simulator/simulation-error.ts';
import { failedName, findingsIn, screenOf } from '../../stages/findings.ts';

export interface CheckpointResult extends StageResult<Readonly<SelectionEvidence> | undefined> {
  /** The screen of the checks, reduced to what concerns one step. */
  readonly screen?: FailureScreen | undefined;
  /** Set if the result is inconclusive for a reason that no earlier step explains. */
  readonly lacks?: 'feature' | 'behaviour' | undefined;
  /** Set if the node threw an exception or could not run, as code does in the middle of an edit. */
  readonly hasCrashed?: boolean;
  /** The test case that is not met, if Raft allows what the node did. */
  readonly recommendation?: string | undefined;
  /** The recommendations that are not met, and that the student has waived. */
  readonly waived?: readonly string[];
}

export interface Checkpoints {
  /** Returns the clock on which a test would run, or undefined if it has no host. */
  clockFor(test: Test): Host['clock'] | undefined;
  run(context: StageContext, selection: Selection): Promise<CheckpointResult>;
}

type CheckpointOptions = Pick<SelectionOptions, 'saveLinked'> & Pick<Search, 'shrink'>;

export function checkpointsOf(
  testbed: SimTestbed,
  { saveLinked, ...searching }: CheckpointOptions = {},
): Checkpoints {
  const run = selectionStage(testbed);
  // A failed plan gets no reproducer, because that would use the test cases of later steps.
  const options = { name: 'features', isCoursework: true, attempts: jobAttemptsMax, saveLinked };
  const clockOf: Checkpoints['clockFor'] = (test) => clockFor(testbed, { ...test, isCheckpoint: true });
  const simulator = clockOf({ kind: 'case' }) === 'virtual' ? simulatorIn(testbed) : undefined;
  return {
    clockFor: clockOf,
    async run(context, given) {
      const api = catalogue.filter((check) => given.api.includes(check));
      const selection = {
        ...given,
        api,
        search: given.search && {
          ...given.search,
          ...searching,
          stopsAtLimit: true,
        },
        isCheckpoint: true,
      };
      try {
        const result = asCheckpoint(await run({ ...context, stopsAtFailure: true }, selection, options));
        if (isUnmet(result)) return withNote(result, simulator?.sourceHint?.());
        await simulator?.requireDeterministic?.();
        return result;
      } catch (error) {
        // The step's own screen explains the error, so that it has the links to the tutorial.
        if (!(error instanceof SimulationError)) throw error;
        const result = error.resultOf('virtual time');
        return { ...result, screen: screenOf(result), hasCrashed: true };
      }
    },
  };
}

/** A waived test case still runs, because it can also find a violation. If it only has advice, it counts as skipped. */
export function withWaivers(checkpoints: Checkpoints, names: readonly string[]): Checkpoints {
  const run: Checkpoints['run'] = async (context, selection) => {
    const result = await checkpoints.run(context, selection);
    const name = result.recommendation;
    if (name === undefined || !names.includes(name)) return result;
    const cases = selection.cases.slice(selection.cases.findIndex((each) => each.name === name) + 1);
    const rest = await run(context, { ...selection, api: [], cases });
    const { checks } = skippedStage(name, 'feature', {
      reason: 'you have waived this recommendation, which your node does not follow',
      remedy: 'A grade still requires it, unless your instructor waives it too.',
    });
    return {
      ...rest,
      checks: [...result.checks.filter((check) => check.name !== name), ...checks, ...rest.checks],
      waived: [name, ...(rest.waived ?? [])],
    };
  };
  return { ...checkpoints, run };
}

function withNote(result: CheckpointResult, note: string | undefined): CheckpointResult {
  const { screen } = result;
  if (screen === undefined || note === undefined) return result;
  return { ...result, screen: { ...screen, facts: [...(screen.facts ?? []), ['note', note]] } };
}

function asCheckpoint(result: SelectionResult): CheckpointResult {
  const { evidence } = result;
  const screen = screenOf(result);
  if (evidence.missing !== undefined) return notStarted(evidence.missing);
  if (screen === undefined) return result;
  const hasCrashed = isCrash(result);
  if ((evidence.run ?? evidence.search) !== undefined) return { ...result, screen, hasCrashed };
  const advice = evidence.cases?.evidence.results.find((each) => each.advice !== undefined);
  const lacksBehaviour = screen.verdict === 'unfinished' && advice !== undefined;
  return {
    ...result,
    screen: forOneStep(screen),
    lacks: lacksBehaviour ? 'behaviour' : undefined,
    hasCrashed,
    recommendation: lacksBehaviour && isWaivable(advice) ? advice.testCase.name : undefined,
  };
}

function isCrash(result: SelectionResult): boolean {
  const { api, cases } = result.evidence;
  if (failedName(result) === nodesStart.name || findingsIn(result)[0]?.symptom === 'crash') return true;
  if (cases?.evidence.run.obstacle instanceof NodeNotTestable) return true;
  const outputs =
    cases?.evidence.results.map(({ output = '' }) => output) ?? api?.evidence.output.logs.values();
  return [...(outputs ?? [])].some((output) => findException(output, 'first') !== undefined);
}

function notStarted(missing: readonly string[]): CheckpointResult {
  const names = listed(missing.map((feature) => `"${feature}"`));
  const reason = `This step is not started. To start it, add ${names} to the features that your node lists.`;
  const stage = inconclusiveStage('features', 'node', reason, { verdict: 'unfinished' });
  return { ...stage, screen: screenOf(stage), lacks: 'feature' };
}

/** Removes the counts, the general advice and the replay command, which all expect a complete node. */
function forOneStep(screen: FailureScreen): FailureScreen {
  const facts = (screen.facts ?? []).filter(([label]) => !['hint', 'advice', 'next'].includes(label));
  return { ...screen, counts: [], facts, replay: undefined };
}
