/** Follows up the violations that other stages have proven: it looks for a run in which each causes harm. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Aim, type AimedOutcome, aimedSearch } from '../counterexamples/aimed-search.ts';
import { countOf } from '../../support/count-of.ts';
import { type CheckResult, type StageResult, skippedStage } from '../../stages/result.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { StageContext } from '../../stages/stage.ts';
import { type CounterexampleResult, resultsOf } from './counterexample-stage.ts';
import { type SimTestbed, clockedSimulator } from './sim-testbed.ts';
import { aimedStageName } from './select-tests.ts';
import { hasSnapshots } from '../../scenario/topics.ts';
import { screenOfAll } from '../../stages/findings.ts';
import { worstFirst } from '../../check/rules/impacts.ts';
import { featuresOf } from '../counterexamples/features.ts';
import { verifyCommand } from '../../stages/testbed/testbed.ts';

export interface AimedResult extends CounterexampleResult {
  readonly rule: RaftRuleName;
  readonly isHarmShown: boolean;
  /** What the search has found, as a sentence. */
  readonly text: string;
}

export async function aimedStage(
  testbed: SimTestbed,
  outer: StageContext,
  aim: Aim,
): Promise<StageResult<AimedResult[] | undefined>> {
  const simulator = clockedSimulator(testbed);
  if ('reason' in simulator) return skippedStage(aimedStageName, 'feature', simulator);
  const context = { ...outer, out: join(outer.out, aimedStageName) };
  await rm(context.out, { recursive: true, force: true });
  const canCompact = (await featuresOf(simulator)).includes('snapshot');
  const topics = aim.topics.filter((topic) => canCompact || !hasSnapshots(topic));
  const results: AimedResult[] = [];
  for await (const [rule, ended] of aimedSearch(simulator, { ...aim, topics }, context.signal)) {
    const text = describeOutcome(ended);
    const [failure] =
      ended.outcome === 'failed'
        ? await resultsOf(
            testbed,
            context,
            { name: ended.name, replay: verifyCommand(testbed, `--only ${ended.name}`) },
            ended,
          )
        : [];
    // The rule is violated, so no outcome is a pass.
    const check: CheckResult = {
      name: rule,
      outcome: 'skipped',
      cause: 'no-evidence',
      reason: text.replace(/\.$/, ''),
      remedy: 'Fix the violation.',
    };
    results.push({ check, ...failure, rule, text, isHarmShown: ended.outcome !== 'passed' });
    context.onProgress?.(`${results.length} of ${countOf(aim.rules.length, 'rule')}`);
  }
  const findings = results.flatMap(({ finding }) => finding ?? []).toSorted(worstFirst);
  return {
    checks: results.map(({ check }) => check),
    summary: `harm in the scenarios of ${results.filter(({ isHarmShown }) => isHarmShown).length} of ${countOf(aim.rules.length, 'violated rule')}`,
    findings,
    screen: screenOfAll(findings),
    evidence: results,
  };
}

function describeOutcome(ended: AimedOutcome): string {
  if (ended.outcome !== 'passed')
    return `A scenario for this rule, ${ended.name}, shows harm, and such harm counts once.`;
  return ended.runs === 0
    ? 'No scenario for this rule could run.'
    : `None of ${countOf(ended.runs, 'further run')} of this rule's scenarios showed harm.`;
}
