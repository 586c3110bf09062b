/** Describes, for each Raft rule, its violation and the correct behaviour. */
import { raftRules, type RaftRuleName } from '../../../check/invariants/catalogue.ts';
import type { Status } from '../../../formats/history/history.ts';
import type { Text } from '../text.ts';
import type { RuleTexts } from './texts.ts';
import { electionTexts } from './elections.ts';
import { replicationTexts } from './replication.ts';
import { followerRead, serviceTexts, unconfirmedRead } from './service.ts';

const texts: Readonly<Record<RaftRuleName, RuleTexts>> = {
  ...electionTexts,
  ...replicationTexts,
  ...serviceTexts,
};

/** A node of any role can serve an unconfirmed read, but the rule's own text is about a leader. */
function textsOf(name: RaftRuleName, role: Status['role'] | undefined): RuleTexts {
  if (name !== 'reads-need-round' || role === 'leader') return texts[name];
  return role === 'follower' ? followerRead : unconfirmedRead;
}

/** Returns a sentence about what the node did to violate the rule. */
export function describeViolationOf(
  rule: RaftRuleName,
  node: string | undefined,
  role?: Status['role'],
): Text {
  const [en, , zh] = textsOf(rule, role);
  return { en: en.replace('{}', () => node ?? 'A node'), zh: zh.replace('{}', () => node ?? '某个节点') };
}

/** Returns a sentence about what a correct node does, with the source of the rule. */
export function describeCorrectBehaviour(rule: RaftRuleName, role?: Status['role']): Text {
  const [, en, , zh] = textsOf(rule, role);
  const { source } = raftRules[rule];
  return { en: `${en.slice(0, -1)} (${source}).`, zh: `${zh.slice(0, -1)}（${source}）。` };
}
