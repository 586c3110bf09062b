/**
 * Decides which Raft rule the evidence of a test case proves. Only that rule is shown to the user.
 *
 * The `rule` of a result is something else: the name under which grades, expected failures and reproducers file the
 * failure. Every failure has one, even a crash.
 */
import type { ViolationError } from '../../check/invariants/violation.ts';
import type { Impact } from '../../check/rules/impacts.ts';
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { CaseViolation, Inconclusive, raftRuleOf, type CheckName } from './outcome.ts';

/** Null for an observation that no rule describes, or that several rules explain. */
type Proof = RaftRuleName | null;

interface CaseEvidence {
  readonly transcript: {
    readonly hasOverwrite: boolean;
    readonly lines: readonly { readonly isPreVote?: true }[];
  };
  readonly hasChangedVoters: boolean;
  readonly hasRestored: boolean;
  readonly hasWrongLog: boolean;
}

/** The part of `TestCase` that matters here. */
interface Tested {
  readonly rule: CheckName;
  readonly proves?: Proof;
  readonly impact?: Impact;
  readonly needs?: readonly string[];
}

type Ending = ViolationError | Inconclusive;
const statedProofs = new WeakMap<Ending, Proof>();

/** For an assertion that observes something other than the rule under which its failure is filed. */
export function proving<E extends Ending>(proof: Proof, ending: E): E {
  statedProofs.set(ending, proof);
  return ending;
}

export function provenRule(testCase: Tested, ending: Ending, judge: CaseEvidence): RaftRuleName | undefined {
  const rule = observedRule(testCase, ending) ?? undefined;
  // A node that sends pre-votes does campaign, and after a membership change it may not know that it is a voter.
  if (
    rule === 'voters-campaign' &&
    (judge.hasChangedVoters || judge.transcript.lines.some(({ isPreVote }) => isPreVote))
  )
    return undefined;
  return rule === undefined || hasOtherExplanation(rule, testCase, judge) ? undefined : rule;
}

/** Returns the rule that requires what the lab has waited for in vain. */
export function provenByWait(unmet: Inconclusive): RaftRuleName | undefined {
  return unmet.requiredBy && statedProofs.has(unmet)
    ? (statedProofs.get(unmet) ?? undefined)
    : unmet.requiredBy;
}

function observedRule(testCase: Tested, ending: Ending): Proof | undefined {
  if (ending instanceof Inconclusive) return provenByWait(ending);
  if (statedProofs.has(ending)) return statedProofs.get(ending);
  if (ending.violation.rule !== undefined) return raftRuleOf(ending.violation.rule);
  if (testCase.proves !== undefined) return testCase.proves;
  const rule = raftRuleOf(testCase.rule);
  const isTimeout = ending instanceof CaseViolation && 'timedOut' in (ending.witness ?? {});
  // A node that does nothing violates no safety rule.
  return rule && isTimeout && (testCase.impact ?? raftRules[rule].impact).severity === 'data' ? null : rule;
}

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
  { transcript: { hasOverwrite }, hasRestored, hasWrongLog }: CaseEvidence,
): boolean {
  // A test case of the rule takes its own restart or snapshot into account.
  const isIncidental = rule !== testCase.rule;
  const hasSnapshot =
    testCase.needs?.includes('snapshot') === true ||
    raftRules[raftRuleOf(testCase.rule) ?? rule].part === 'snapshots';
  if (rule === 'log-remembered') return hasOverwrite || (isIncidental && hasSnapshot);
  if (ofAppending.includes(rule)) return isIncidental && (hasRestored || hasSnapshot);
  if (ofUsing.includes(rule))
    return hasOverwrite || (isIncidental && (hasRestored || hasSnapshot || hasWrongLog));
  // After a faulty truncation, any other failure may be its consequence.
  return hasOverwrite && hasWrongLog;
}
