/**
 * Two sentences about a Raft rule, in English and then in Chinese: what a node did to violate the rule, and
 * what a correct node does. `{}` is replaced with the node's name.
 */
export type RuleTexts = readonly [violation: string, correct: string, violationZh: string, correctZh: string];
