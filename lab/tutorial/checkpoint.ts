/** Presents a selection as a checkpoint: what the node does not do yet is unfinished work, not a skipped test. */
import { listed } from '../check/format.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { GuestError, type GuestProgram } from '../sim/guest/guest.ts';
import { describeUnboundCallback, describeUnreadField } from '../sim/guest/source-hints.ts';
import type { CoursePlanOptions } from '../sim/raftgo/course-plan.ts';
import { guestErrorStage } from '../stages/guest-error.ts';
import { inconclusiveStage, isUnmet, type StageResult } from '../stages/result.ts';
import type { SelectionResult } from '../stages/selection/run-selection.ts';
import type { Selection } from '../stages/selection/selection.ts';
import type { StageContext } from '../stages/stage.ts';
import type { Step } from './steps.ts';

export interface CheckpointResult extends StageResult {
  /** Set if the result is inconclusive for a reason that no earlier step explains. */
  readonly lacks?: 'feature' | 'behaviour' | undefined;
}

export interface Checkpoints {
  /** Whether the node runs in virtual time. Starters of earlier releases do not. */
  readonly isVirtual: boolean;
  /** Set in a browser, which leaves what needs real sockets and disks to the command line. */
  readonly isOnlyVirtual?: boolean;
  /** Runs in virtual time if the context has a program for it. */
  run(context: StageContext, selection: Selection): Promise<CheckpointResult>;
  search(context: StageContext, search: NonNullable<Step['search']>): Promise<CheckpointResult>;
}

/** What runs the tests: the stages on the command line, or only the simulator in a browser. */
export interface CheckpointTesters {
  readonly guest: GuestProgram | undefined;
  select(context: StageContext, selection: Selection): Promise<SelectionResult>;
  search(context: StageContext, guest: GuestProgram, seeds: number, shape: SearchShape): Promise<StageResult>;
}

export type SearchShape = Omit<CoursePlanOptions, 'seed'>;

export function checkpointsWith(testers: CheckpointTesters): Checkpoints {
  const { guest } = testers;
  let isDeterministic = false;
  return {
    isVirtual: guest !== undefined,
    run: (context, selection) =>
      unlessGuestError(async () => {
        const api = catalogue.filter((check) => selection.api.includes(check));
        const result = asCheckpoint(
          await testers.select({ ...context, virtual: guest && context.virtual }, { ...selection, api }),
        );
        if (guest !== undefined && isUnmet(result)) return withSourceHint(result, guest);
        if (guest === undefined || isDeterministic) return result;
        const { requireDeterministic } = await import('../sim/raftgo/guest-cluster.ts');
        await requireDeterministic(guest);
        isDeterministic = true;
        return result;
      }),
    search: (context, { seeds, faults: kinds, ...shape }) =>
      unlessGuestError(() => {
        if (guest === undefined) throw new Error('only a guest has a search');
        return testers.search(context, guest, seeds, { ...shape, kinds });
      }),
  };
}

function withSourceHint(result: CheckpointResult, { sources }: GuestProgram): CheckpointResult {
  const [{ screen }, note] = [result, describeUnboundCallback(sources) ?? describeUnreadField(sources)];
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

function asCheckpoint(result: SelectionResult): CheckpointResult {
  const { screen, evidence } = result;
  if (evidence.missing !== undefined) return notStarted(evidence.missing);
  if (screen === undefined || evidence.run !== undefined) return result;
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
