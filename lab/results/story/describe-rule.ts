/** Describes, for each Raft rule, its violation and the correct behaviour. */
import { raftRules, type RaftRuleName, type Rule } from '../../check/rules/rules.ts';
import type { Status } from '../../formats/history/history.ts';
import type { Text } from './text.ts';

type RuleTexts = Pick<Rule, 'violation' | 'correct'>;

const followerRead: RuleTexts = {
  violation: {
    en: '{}, a follower, served a read that no leader had confirmed with a majority.',
    zh: '跟随者 {} 响应了读请求，但没有领导者向多数派确认过这次读。',
  },
  correct: {
    en: 'A follower forwards a read to the leader or asks it for a read index, and the leader first confirms it with a majority.',
    zh: '跟随者把读请求转发给领导者，或向它索取读索引；领导者先得到多数派的响应。',
  },
};

const unconfirmedRead: RuleTexts = {
  violation: {
    en: '{} served a read without confirming with a majority that its data was current.',
    zh: '{} 没有向多数派确认自己的数据是最新的，就响应了读请求。',
  },
  correct: {
    en: 'Whichever node receives a read, it is served only after a majority has responded to the leader.',
    zh: '无论哪个节点收到读请求，都要等多数派响应领导者之后才能处理。',
  },
};

/** A node of any role can serve an unconfirmed read, but the rule's own text is about a leader. */
function textsOf(name: RaftRuleName, role: Status['role'] | undefined): RuleTexts {
  if (name !== 'reads-need-round' || role === 'leader') return raftRules[name];
  return role === 'follower' ? followerRead : unconfirmedRead;
}

/** Returns a sentence about what the node did to violate the rule. */
export function describeViolationOf(
  rule: RaftRuleName,
  node: string | undefined,
  role?: Status['role'],
): Text {
  const { en, zh } = textsOf(rule, role).violation;
  return { en: en.replace('{}', () => node ?? 'A node'), zh: zh.replace('{}', () => node ?? '某个节点') };
}

/** Like `describeViolationOf`, for a violation that the lab has only inferred. */
export function describeProbableCause(
  rule: RaftRuleName,
  node: string | undefined,
  role?: Status['role'],
): Text {
  const { en, zh } = describeViolationOf(rule, node, role);
  return { en: `Probable, but not proven: ${en}`, zh: `推测，尚未证实：${zh}` };
}

/** Returns a sentence about what a correct node does, with the source of the rule. */
export function describeCorrectBehaviour(rule: RaftRuleName, role?: Status['role']): Text {
  const { en, zh } = textsOf(rule, role).correct;
  const { source } = raftRules[rule];
  return { en: `${en.slice(0, -1)} (${source}).`, zh: `${zh.slice(0, -1)}（${source}）。` };
}
