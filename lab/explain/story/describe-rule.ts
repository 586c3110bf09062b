/** Describes, for each Raft rule, its violation and the correct behaviour. */
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import type { Text } from './text.ts';

/** Returns a sentence about what the node did to violate the rule. */
export function describeViolationOf(rule: RaftRuleName, node: string | undefined): Text {
  const { en, zh } = raftRules[rule].violation;
  return { en: en.replace('{}', () => node ?? 'A node'), zh: zh.replace('{}', () => node ?? '某个节点') };
}

/** Returns a sentence about what a correct node does, with the source of the rule. */
export function describeCorrectBehaviour(rule: RaftRuleName): Text {
  const { en, zh } = raftRules[rule].correct;
  const { source } = raftRules[rule];
  return { en: `${en.slice(0, -1)} (${source}).`, zh: `${zh.slice(0, -1)}（${source}）。` };
}
