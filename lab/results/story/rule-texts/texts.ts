/** What a node did to violate a rule, and what a correct node does, in English and Chinese. `{}` stands for the node's name. */
export type RuleTexts = readonly [violation: string, correct: string, violationZh: string, correctZh: string];
