/** Follows up the violations that other stages have proven: it looks for a run in which each causes harm. */
import { join } from 'node:path';
import { aimedSearch, type Aim, type AimedResult } from '../counterexamples/aimed-search.ts';
import { countOf } from '../../support/count-of.ts';
import { type StageResult, skippedStage } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { explained, type Explained } from './report-counterexample.ts';
import { type SimTestbed, clockedSimulator } from './sim-testbed.ts';
import { aimedStageName } from './select-tests.ts';
import { hasSnapshots } from '../../scenario/topics.ts';
import { withFindings } from '../../stages/findings.ts';
import { worstFirst } from '../../check/rules/impacts.ts';
import { featuresOf } from '../counterexamples/features.ts';

export async function aimedStage(
  testbed: SimTestbed,
  outer: StageContext,
  aim: Aim,
): Promise<StageResult<Explained<AimedResult>[] | undefined>> {
  const simulator = clockedSimulator(testbed);
  if ('reason' in simulator) return skippedStage(aimedStageName, 'feature', simulator);
  const context = { ...outer, out: join(outer.out, aimedStageName) };
  const canCompact = (await featuresOf(simulator)).includes('snapshot');
  const topics = aim.topics.filter((topic) => canCompact || !hasSnapshots(topic));
  const results: Explained<AimedResult>[] = [];
  for await (const result of aimedSearch(simulator, { ...aim, topics }, context.signal)) {
    const { rule, isHarmShown, text } = result;
    results.push({ ...(await explained(testbed, context, result)), rule, isHarmShown, text });
    context.onProgress?.(`${results.length} of ${countOf(aim.rules.length, 'rule')}`);
  }
  const findings = results.flatMap(({ finding }) => finding ?? []).toSorted(worstFirst);
  return {
    checks: withFindings(results, findings),
    summary: `harm in the scenarios of ${results.filter(({ isHarmShown }) => isHarmShown).length} of ${countOf(aim.rules.length, 'violated rule')}`,
    evidence: results,
  };
}
