/** Converts the results of the stages `scenarios` and `aimed` into outcomes, with a check for each test. */
import { relative } from 'node:path';
import type { AimedResult } from '../../../sim/counterexamples/aimed-search.ts';
import type { CounterexampleResult } from '../../../sim/counterexamples/find-counterexamples.ts';
import type { RealEvidence } from '../../../sim/stages/real-scenario-stage.ts';
import type { Explained } from '../../../sim/stages/report-counterexample.ts';
import { stageName, aimedStageName } from '../../../sim/stages/select-tests.ts';
import { type SimTestbed, clockedSimulator } from '../../../sim/stages/sim-testbed.ts';
import type { StageResult } from '../../../stages/result.ts';
import type { StageContext } from '../../../stages/stage.ts';
import {
  clockFields,
  inconclusiveOutcome,
  noEvidence,
  type JobCheck,
  type JobOutcome,
} from './job-outcome.ts';
import { storedLocation } from './stored-location.ts';

export function counterexampleOutcome(
  { evidence, summary }: StageResult<RealEvidence | undefined>,
  testbed: SimTestbed,
  context: StageContext,
): JobOutcome {
  if (evidence === undefined) return inconclusiveOutcome(stageName, summary);
  if ('reason' in evidence) return { verdict: 'skipped', skipped: evidence, ...noEvidence };
  const [{ results, features }, simulator] = [evidence, clockedSimulator(testbed)];
  return {
    verdict: 'examined',
    checks: results.map((result) => storedCheck(result, context)),
    features: [...features],
    ...clockFields('reason' in simulator ? undefined : simulator, true),
  };
}

export function withoutScenarios(names: readonly string[], reason: string): JobOutcome {
  return { verdict: 'examined', checks: names.map((name) => withoutResult(name, reason)), features: [] };
}

/** Stores one check for each rule, which is its section. It has failed if a scenario of the rule shows harm. */
export function aimedOutcome(
  { evidence, summary }: StageResult<Explained<AimedResult>[] | undefined>,
  context: StageContext,
): JobOutcome {
  if (evidence === undefined) return inconclusiveOutcome(aimedStageName, summary);
  const checks = evidence.map((result): JobCheck => ({
    ...storedCheck(result, context),
    section: result.rule,
    outcome: result.isHarmShown ? 'fail' : 'not-tried',
    text: result.text,
  }));
  return { verdict: 'examined', checks, features: [] };
}

function withoutResult(check: string, reason: string): JobCheck {
  return { check, section: stageName, says: '', outcome: 'not-tried', text: reason };
}

function storedCheck(check: Explained<CounterexampleResult>, { out }: StageContext): JobCheck {
  const { finding } = check;
  if (check.outcome === 'skipped') return withoutResult(check.name, check.reason);
  const about = { check: check.name, section: stageName, says: finding?.expected ?? '', text: '' };
  if (finding === undefined) return { ...about, outcome: 'pass' };
  const { severity, consequence, location, harm, needs, isRepeat, events, screen } = finding;
  const { layer, whyUnknown, isOfEarlierPart, cause, suggestedLine } = finding;
  return {
    ...about,
    outcome: 'fail',
    seen: screen.headline,
    diagnosis: {
      severity,
      consequence,
      ...storedLocation(location, cause === undefined ? suggestedLine : undefined),
      ...(cause && { cause: { ...storedLocation(cause), action: cause.action } }),
      events: [...events],
    },
    counterexample: { harm, needs, isRepeat, layer, whyUnknown, isOfEarlierPart },
    view: screen.report && relative(out, screen.report),
    replayFlags: `--only ${check.name}`,
  };
}
