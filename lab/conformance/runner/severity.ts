/** What a failed test case means for a cluster of such nodes. */
import { crashed, lostInCrash, noLeader, stuck, type Impact } from '../../check/rules/impacts.ts';
import { raftRuleNames, raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import type { FailedResult } from './test-result.ts';

export * from '../../check/rules/impacts.ts';
export const ruleImpacts = Object.fromEntries(
  raftRuleNames.map((name) => [name, raftRules[name].impact]),
) as Record<RaftRuleName, Impact>;

/** Where the node will run. `course` is MIT's: an odd, fixed number of nodes, and no duplicated messages. */
export type Setting = 'general' | 'course';

/** Test cases in which a violation of their own rule has other consequences than usual. */
const caseImpacts: Readonly<Partial<Record<string, Impact>>> = {
  'earlier-leader-does-not-depose': noLeader,
  'old-leader-does-not-keep-quiet': noLeader,
  // The real vote still protects the log.
  'pre-vote-for-newer-logs': noLeader,
  'works-alone': lostInCrash,
};

/** Test cases whose own rule can be violated without harm, with the reason. */
const harmlessAnywhere = {
  'own-vote-remembered-under-a-leader':
    'The first vote was the node’s own, in an election that it has lost, so the second elects no other leader.',
};
const harmless: Readonly<Record<Setting, Readonly<Partial<Record<string, string>>>>> = {
  general: harmlessAnywhere,
  course: {
    ...harmlessAnywhere,
    'two-of-four-commit-nothing':
      'The quorum is too small only with an even number of nodes, which the course does not use.',
  },
};

type Failure = Pick<FailedResult, 'rule' | 'isCrash' | 'isTimeout'> & {
  readonly testCase: Pick<FailedResult['testCase'], 'name' | 'rule'>;
};

/** A crash or a timeout is no evidence of damaged data, whichever rule it is reported under. */
export function impactOf({ rule, testCase, isCrash, isTimeout }: Failure, setting: Setting): Impact {
  if (isCrash === true) return crashed;
  const impact = (rule === testCase.rule ? caseImpacts[testCase.name] : undefined) ?? raftRules[rule].impact;
  if (isTimeout === true) return impact.severity === 'progress' ? impact : stuck;
  const consequence = rule === testCase.rule ? harmless[setting][testCase.name] : undefined;
  return consequence === undefined ? impact : { severity: 'harmless', consequence };
}
