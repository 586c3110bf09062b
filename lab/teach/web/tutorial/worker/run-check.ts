/** Does what `verify` does in a starter, up to what needs real sockets and disks. */
import { loadProgram } from '../../runtime/worker/load-program.ts';
import { PythonUnavailable } from '../../runtime/worker/python-guest.ts';
import type { FailureScreen } from '../../../../results/report/failure-screen.ts';
import type { GuestProgram } from '../../../sim/guest/guest.ts';
import { guestSimulator } from '../../../sim/simulator/guest-simulator.ts';
import type { SavedProgress } from '../../../../stages/progress.ts';
import { outcomeOf, skippedChecks, type StageResult } from '../../../../stages/result.ts';
import { runStages, type StageObserver } from '../../../../stages/run-stages.ts';
import { memoryTestbed } from '../../../stages/memory-testbed.ts';
import { checkpointsOf, withWaivers, type CheckpointResult } from '../../../tutorial/checkpoint.ts';
import { StepStages } from '../../../tutorial/step-stages.ts';
import { parseSteps } from '../../../tutorial/steps.ts';
import { waivedIn } from '../../../tutorial/waivers.ts';
import type { CheckEvent, CheckRequest, FailureDetails } from '../protocol.ts';
import { stepsYaml } from '../steps-assets.ts';
import { describeFailure, printedIn } from './describe-failure.ts';
import { reportOf } from './report.ts';
import { SimulationError } from '../../../../sim/simulator/simulation-error.ts';

type Emit = (event: CheckEvent) => void;

const steps = parseSteps(stepsYaml, 'steps.yaml');

export async function runCheck(request: CheckRequest, signal: AbortSignal, emit: Emit): Promise<void> {
  const guest = await load(request, emit);
  if (guest === undefined) return;
  const testbed = memoryTestbed(guestSimulator(guest), request.locale);
  // Shrinking the plan of a failure would take up to 50 more runs.
  const checkpoints = checkpointsOf(testbed, { shrink: false });
  const stages = new StepStages(steps, withWaivers(checkpoints, waivedIn(Object.keys(request.outcomes))));
  const outcomes = new Map(Object.entries(request.outcomes));
  const progress: SavedProgress = {
    outcomes,
    save() {
      emit({ kind: 'progress', outcomes: Object.fromEntries(outcomes) });
      return Promise.resolve();
    },
  };
  const explain = (screen: FailureScreen | undefined): FailureDetails => {
    const stage = stages.lastResult;
    const report = reportOf(stage?.evidence ?? {}, request.locale);
    return {
      failure: screen && {
        ...describeFailure({ screen, stage, report }, steps, guest.sources),
        step: stages.next?.id,
        substep: stages.nextSubstep?.id,
        hasCrashed: stage?.hasCrashed,
        recommendation: stage?.recommendation,
      },
      printed: report === undefined ? '' : printedIn(report.logs),
    };
  };
  let shown:
    | { readonly stage: CheckpointResult | undefined; readonly explanation: FailureDetails }
    | undefined;
  const showStop = (): void => {
    const screen = stages.explain();
    if (signal.aborted || screen === undefined || shown?.stage === stages.lastResult) return;
    shown = { stage: stages.lastResult, explanation: explain(screen) };
    emit({ kind: 'stopped', ...shown.explanation });
  };
  const verdict = await runStages(stages.resume(progress), { out: '', signal }, observer(emit, showStop));
  if (signal.aborted) return;
  const stop = shown?.stage === stages.lastResult ? shown?.explanation : undefined;
  emit({ kind: 'done', ...(stop ?? explain(verdict.screen)) });
}

async function load({ code }: CheckRequest, emit: Emit): Promise<GuestProgram | undefined> {
  emit({ kind: 'loading' });
  try {
    const guest = await loadProgram(code.language, code.source, code.pyodideUrl);
    emit({ kind: 'loaded' });
    return guest;
  } catch (error) {
    if (error instanceof PythonUnavailable) emit({ kind: 'no-python', reason: error.message });
    else if (error instanceof SimulationError) {
      const line = error.location && { number: error.location.line, action: error.problem };
      emit({ kind: 'done', failure: { verdict: 'invalid', headline: error.problem, line }, printed: '' });
    } else throw error;
    return undefined;
  }
}

function observer(emit: Emit, onChange: () => void): StageObserver {
  return {
    onProgress({ name }) {
      emit({ kind: 'stage', line: { name, outcome: 'running', skipped: [], waived: [] } });
      onChange();
    },
    onEnd({ name }, result: (StageResult & Pick<CheckpointResult, 'waived'>) | undefined) {
      if (result === undefined) return;
      const { waived = [] } = result;
      const outcome = outcomeOf(result);
      const names = outcome === 'passed' ? skippedChecks(result).map((check) => check.name) : [];
      emit({
        kind: 'stage',
        line: { name, outcome, skipped: names.filter((each) => !waived.includes(each)), waived },
      });
      onChange();
    },
  };
}
