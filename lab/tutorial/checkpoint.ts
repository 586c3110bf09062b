/** Presents a selection as a checkpoint: what the node does not do yet is unfinished work, not a skipped test. */
import { listed } from '../check/format.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { GuestError, isGuest, type GuestProgram } from '../sim/guest/guest.ts';
import { describeUnreadField } from '../sim/guest/unread-field.ts';
import { guestErrorStage } from '../stages/guest-error.ts';
import { inconclusiveStage, type StageResult } from '../stages/result.ts';
import { isUnmet, selectionStage, type SelectionOptions } from '../stages/selection/selection-stage.ts';
import type { Selection } from '../stages/selection/selection.ts';
import type { StageContext } from '../stages/stage.ts';
import { isStarter, type BothClocks } from '../stages/verify.ts';
import { jobAttemptsMax } from '../support/overload.ts';
import { checkpointCases } from './checkpoint-cases.ts';
import type { Step } from './steps.ts';

export interface CheckpointResult extends StageResult {
  /** Set if the result is inconclusive for a reason that no earlier step explains. */
  readonly lacks?: 'feature' | 'behaviour' | undefined;
}

export interface Checkpoints {
  /** Whether the node runs in virtual time. Starters of earlier releases do not. */
  readonly isVirtual: boolean;
  /** Runs in virtual time if the context has a program for it. */
  run(context: StageContext, selection: Selection): Promise<CheckpointResult>;
  search(context: StageContext, search: NonNullable<Step['search']>): Promise<CheckpointResult>;
}

export function checkpointsOf({ node, course }: BothClocks): Checkpoints {
  const guest = 'program' in course && isGuest(course.program) ? course.program : undefined;
  const run = checkpointRunner(node);
  let isDeterministic = false;
  return {
    isVirtual: guest !== undefined,
    run: (context, selection) =>
      unlessGuestError(async () => {
        const result = await run({ ...context, virtual: guest && context.virtual }, selection);
        if (guest !== undefined && isUnmet(result)) return withUnreadField(result, guest);
        if (guest === undefined || isDeterministic) return result;
        const { requireDeterministic } = await import('../sim/raftgo/guest-cluster.ts');
        await requireDeterministic(guest);
        isDeterministic = true;
        return result;
      }),
    search: (context, { seeds, faults: kinds, ...shape }) =>
      unlessGuestError(async () => {
        if (guest === undefined) throw new Error('only a guest has a search');
        const { searchInVirtualTime } = await import('../stages/search/virtual-search.ts');
        const options = { seeds, ms: Infinity, shape: { ...shape, kinds } };
        return searchInVirtualTime({ node, program: guest }, context, options);
      }),
  };
}

function withUnreadField(result: CheckpointResult, { sources }: GuestProgram): CheckpointResult {
  const [{ screen }, note] = [result, describeUnreadField(sources)];
  if (screen === undefined || note === undefined) return result;
  return { ...result, screen: { ...screen, facts: [...(screen.facts ?? []), ['note', note]] } };
}

/** The step's own screen explains the error, so that it has the links to the tutorial. */
async function unlessGuestError(run: () => Promise<CheckpointResult>): Promise<CheckpointResult> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof GuestError) return guestErrorStage('virtual time', error);
    throw error;
  }
}

function checkpointRunner(node: BuiltNode): Checkpoints['run'] {
  const run = selectionStage(node);
  // A failed run is not shrunk, because that would use the test cases of later steps.
  const options: SelectionOptions = {
    name: 'features',
    isCoursework: true,
    inVirtualTime: true,
    attempts: jobAttemptsMax,
    runCases: (context, cases, features) =>
      checkpointCases(node, isStarter(node.spec) ? { ...context, starter: { features } } : context, cases),
  };
  return async (context, selection) => {
    const api = catalogue.filter((check) => selection.api.includes(check));
    const result = await run(context, { ...selection, api }, options);
    const { screen, evidence } = result;
    if (evidence.missing !== undefined) return notStarted(evidence.missing);
    if (screen === undefined || evidence.run !== undefined) return result;
    const hasHint = evidence.cases?.evidence.results.some(({ outcome }) => outcome === 'failed') === true;
    return {
      ...result,
      screen: forOneStep(screen),
      lacks: screen.verdict === 'unfinished' && hasHint ? 'behaviour' : undefined,
    };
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
