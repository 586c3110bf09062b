/**
 * Withholds the rule that an assertion or the monitor states, if the test case has given its observation another
 * explanation. Only the rule that is left is shown to the user.
 *
 * The `rule` of a result is something else: the name under which grades, expected failures and reproducers file the
 * failure. Every failure has one, even a crash.
 */
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { raftRuleOf, type CheckName } from './outcome.ts';

interface CaseEvidence {
  readonly transcript: { readonly hasOverwrite: boolean };
  readonly hasChangedVoters: boolean;
  readonly hasRestored: boolean;
  readonly hasWrongLog: boolean;
}

/** The part of `TestCase` that matters here. */
interface Tested {
  readonly rule: CheckName;
  readonly needs?: readonly string[];
}

export function provenRule(
  stated: RaftRuleName | undefined,
  testCase: Tested,
  judge: CaseEvidence,
): RaftRuleName | undefined {
  return stated === undefined || hasOtherExplanation(stated, testCase, judge) ? undefined : stated;
}

/** What is left to expect if the monitor's rule is withheld. Each other explanation is a way to get the log wrong. */
export const expectedOfLog = 'messages that agree with the entries which n1 has accepted or created';

/** The lab cannot see a log or a state machine. It infers the violations of these rules from later messages. */
const ofAppending: readonly RaftRuleName[] = ['truncates-conflicts-only', 'log-matching'];
const ofUsing: readonly RaftRuleName[] = [
  'tells-its-log',
  'entries-keep-term',
  'leader-appends-only',
  'leader-completeness',
  'committed-never-changes',
  'applied-in-order',
];

/** An overwrite, a restart and a snapshot can each explain a wrong log or a wrong value. */
function hasOtherExplanation(
  rule: RaftRuleName,
  testCase: Tested,
  { transcript: { hasOverwrite }, hasChangedVoters, hasRestored, hasWrongLog }: CaseEvidence,
): boolean {
  // A test case of the rule takes its own restart or snapshot into account.
  const isIncidental = rule !== testCase.rule;
  const hasSnapshot =
    testCase.needs?.includes('snapshot') === true ||
    raftRules[raftRuleOf(testCase.rule) ?? rule].part === 'snapshots';
  // After a membership change, the node may not know that it is a voter.
  if (rule === 'voters-campaign' && hasChangedVoters) return true;
  if (rule === 'log-remembered') return hasOverwrite || (isIncidental && hasSnapshot);
  if (ofAppending.includes(rule)) return isIncidental && (hasRestored || hasSnapshot);
  if (ofUsing.includes(rule))
    return hasOverwrite || (isIncidental && (hasRestored || hasSnapshot || hasWrongLog));
  // After a faulty truncation, any other failure may be its consequence.
  return hasOverwrite && hasWrongLog;
}
