import { raftRuleNames, raftRules, type RaftRuleName, type Rule } from '../../../check/rules/rules.ts';
import type { HandwrittenCase } from '../../../conformance/harness/test-case.ts';
import { casesNamed } from '../../stages/selection.ts';
import { caseNamesOf, type Part } from './rubric.ts';

/**
 * Gives each Raft rule to one part: that of its topic. If several parts or none cover the topic, it is the first
 * that has a test case of the rule.
 * @param topicOf returns the position of the first part that covers a rule's topic, or -1
 */
export function withRules(parts: readonly Part[], topicOf: (rule: Rule) => number): Part[] {
  const tested = parts.map((part) => casesNamed(caseNamesOf({ parts: [part] })));
  const ownerOf = (name: RaftRuleName): number => {
    const topic = topicOf(raftRules[name]);
    const isBasic = ({ rule, part }: HandwrittenCase): boolean =>
      rule === name && (topic < 0 || part === raftRules[name].part);
    const testing = tested.findIndex((cases) => cases.some(isBasic));
    return testing < 0 ? topic : testing;
  };
  const owned = Map.groupBy(raftRuleNames, ownerOf);
  return parts.map((part, at) => ({ ...part, rules: owned.get(at) ?? [] }));
}
