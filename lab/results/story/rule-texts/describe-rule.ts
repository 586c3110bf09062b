/** Describes, for each Raft rule, its violation and the correct behaviour. */
import { raftRules, type RaftRuleName } from '../../../check/invariants/catalogue.ts';
import type { Text } from '../text.ts';
import type { RuleTexts } from './texts.ts';
import { electionTexts } from './elections.ts';
import { replicationTexts } from './replication.ts';
import { serviceTexts } from './service.ts';

const texts: Readonly<Record<RaftRuleName, RuleTexts>> = {
  ...electionTexts,
  ...replicationTexts,
  ...serviceTexts,
};

/** Returns a sentence about what the node did to violate the rule. */
export function describeViolationOf(rule: RaftRuleName, node: string | undefined): Text {
  const [en, , zh] = texts[rule];
  return { en: en.replace('{}', () => node ?? 'A node'), zh: zh.replace('{}', () => node ?? '某个节点') };
}

/** Returns a sentence about what a correct node does, with the source of the rule. */
export function describeCorrectBehaviour(rule: RaftRuleName): Text {
  const [, en, , zh] = texts[rule];
  const { source } = raftRules[rule];
  return { en: `${en.slice(0, -1)} (${source}).`, zh: `${zh.slice(0, -1)}（${source}）。` };
}
