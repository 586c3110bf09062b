/** What a failed test case means for a cluster of such nodes. */
import type { RatedFailure } from '../../check/rules/group-failures.ts';
import { crashed, divergence, noLeader, stuck, type Impact } from '../../check/rules/impacts.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { raftRuleOf, type CheckName } from '../harness/outcome.ts';
import type { FailedResult } from './test-result.ts';

/** Where the node will run. `course` is MIT's: an odd, fixed number of nodes, and no duplicated messages. */
export type Setting = 'general' | 'course';

type FailedCase = Pick<FailedResult, 'rule' | 'isCrash' | 'isTimeout' | 'isRefusedVote' | 'impact'> & {
  readonly testCase: Pick<FailedResult['testCase'], 'rule' | 'impact' | 'impactInCourse'>;
};

/** A crash, a timeout or a refused vote is no evidence of damaged data, whichever rule it is reported under. */
export function impactOf(
  { rule, testCase, isCrash, isTimeout, isRefusedVote, impact: observed }: FailedCase,
  setting: Setting,
): Impact {
  if (isCrash === true) return crashed;
  if (observed !== undefined) return observed;
  if (isRefusedVote === true) return noLeader;
  const own = rule === testCase.rule ? testCase : undefined;
  const impact = own?.impact ?? raftRules[rule].impact;
  if (isTimeout === true) return impact.severity === 'progress' ? impact : stuck;
  return (setting === 'course' ? own?.impactInCourse : undefined) ?? impact;
}

/** Describes the failure of a test case or a reproducer for `groupFailures`. */
export function failureOfCase(
  result: FailedResult<CheckName>,
  setting: Setting,
): RatedFailure & Pick<FailedResult, 'location' | 'provenRule'> {
  const { isCrash, isTimeout, location } = result;
  const rule = raftRuleOf(result.rule);
  if (isCrash === true) return { ...crashed, location, symptom: 'crash' };
  if (rule === undefined) return { ...(isTimeout === true ? stuck : divergence), location };
  const testCase = { ...result.testCase, rule: raftRuleOf(result.testCase.rule) ?? rule };
  const impact = impactOf({ ...result, rule, testCase }, setting);
  return { ...impact, location, symptom: rule, provenRule: result.provenRule };
}
