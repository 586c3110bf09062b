/** Presents a selection as a checkpoint: what the node does not do yet is unfinished work, not a skipped test. */
import { listed } from '../check/format.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { GuestError } from '../sim/guest/guest.ts';
import { guestErrorStage } from '../stages/guest-error.ts';
import { inconclusiveStage, isUnmet, type StageResult } from '../stages/result.ts';
import type { Search } from '../stages/search/search.ts';
import {
  selectionStage,
  type SelectionEvidence,
  type SelectionOptions,
  type SelectionResult,
} from '../stages/selection/selection-stage.ts';
import type { Selection } from '../stages/selection/selection.ts';
import type { StageContext } from '../stages/stage.ts';
import type { Host, Test } from '../stages/testbed/host.ts';
import { clockFor, simulatorIn, type Testbed } from '../stages/testbed/testbed.ts';
import { jobAttemptsMax } from '../support/overload.ts';

export interface CheckpointResult extends StageResult<Readonly<SelectionEvidence> | undefined> {
  /** Set if the result is inconclusive for a reason that no earlier step explains. */
  readonly lacks?: 'feature' | 'behaviour' | undefined;
}

export interface Checkpoints {
  /** Returns the clock on which a test would run, or undefined if it has no host. */
  clockFor(test: Test): Host['clock'] | undefined;
  run(context: StageContext, selection: Selection): Promise<CheckpointResult>;
}

type CheckpointOptions = Pick<SelectionOptions, 'saveLinked'> & Pick<Search, 'shrink'>;

export function checkpointsOf(
  testbed: Testbed,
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
        search: given.search && { ...given.search, ...searching },
        isCheckpoint: true,
      };
      try {
        const result = asCheckpoint(await run({ ...context, stopsAtFailure: true }, selection, options));
        if (isUnmet(result)) return withNote(result, simulator?.sourceHint?.());
        await simulator?.requireDeterministic?.();
        return result;
      } catch (error) {
        // The step's own screen explains the error, so that it has the links to the tutorial.
        if (error instanceof GuestError) return guestErrorStage('virtual time', error);
        throw error;
      }
    },
  };
}

function withNote(result: CheckpointResult, note: string | undefined): CheckpointResult {
  const { screen } = result;
  if (screen === undefined || note === undefined) return result;
  return { ...result, screen: { ...screen, facts: [...(screen.facts ?? []), ['note', note]] } };
}

function asCheckpoint(result: SelectionResult): CheckpointResult {
  const { screen, evidence } = result;
  if (evidence.missing !== undefined) return notStarted(evidence.missing);
  if (screen === undefined || (evidence.run ?? evidence.search) !== undefined) return result;
  const hasHint = evidence.cases?.evidence.results.some(({ outcome }) => outcome === 'advice') === true;
  return {
    ...result,
    screen: forOneStep(screen),
    lacks: screen.verdict === 'unfinished' && hasHint ? 'behaviour' : undefined,
  };
}

function notStarted(missing: readonly string[]): CheckpointResult {
  const names = listed(missing.map((feature) => `"${feature}"`));
  const reason = `This step is not started. To start it, add ${names} to the features that your node lists.`;
  const stage = inconclusiveStage('features', 'node', reason);
  return { ...stage, screen: { ...stage.screen, verdict: 'unfinished' }, lacks: 'feature' };
}

/** Removes the counts, the general advice and the replay command, which all expect a complete node. */
function forOneStep(screen: FailureScreen): FailureScreen {
  const facts = (screen.facts ?? []).filter(([label]) => label !== 'hint' && label !== 'next');
  return { ...screen, counts: [], facts, replay: undefined };
}
