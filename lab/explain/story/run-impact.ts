import { stuck, type Impact } from '../../check/rules/impacts.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { impactsOf } from '../../check/severity.ts';
import type { Judgement } from '../../check/verdict.ts';
import { buildStory, failureToExplain } from './build-story.ts';

/** Returns the impact of the failure that the run's story explains. Only a rule that the story names describes it. */
export function impactOfRun(judgement: Judgement): Impact {
  const [failed, story] = [failureToExplain(judgement.properties), buildStory(judgement)];
  if (failed === undefined || story === undefined) return stuck;
  const named = story.rule && raftRules[story.rule].impact;
  return impactsOf({ ...failed, evidence: [story.evidence] }, named)[0] ?? stuck;
}
