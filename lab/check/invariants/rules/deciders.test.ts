/** Tests that each invariant is checked by only one function, and that this function is in this folder. */
import { expect, test } from '@jest/globals';
import { raftRuleNames } from '../../rules/rules.ts';
import { deciders, sourcesOf } from '../testdata/deciders.ts';

/**
 * Matches source code that names a rule in a string literal, either to build a violation or to set a `rule`
 * field.
 */
const construction = new RegExp(
  `(?:\\b(?:violated|\\w*[vV]iolation(?:Error)?)\\(|\\brule(?::| =) )[^;{}]*?(?:\\{[^;]*?)?'(${raftRuleNames.join('|')})'`,
  'g',
);

/**
 * The folders whose code may name a Raft rule in a violation:
 * - this folder;
 * - the handwritten test cases and their shared assertions, which state the rule that they prove;
 * - the properties, which name a rule only as a hint for the diagnosis.
 */
const allowed =
  /^(check\/invariants\/rules|conformance\/(cases|crash|harness\/must)|check\/(properties|progress))\//;

const rulesConstructedIn = (text: string): readonly (string | undefined)[] =>
  [...text.matchAll(construction)].map(([, rule]) => rule);

test('no rule is decided by two functions', () => {
  const byRule = Map.groupBy(deciders(), ({ rule }) => rule);
  expect(byRule.get('log-matching')).toEqual([{ name: 'checkLogMatching', rule: 'log-matching' }]);
  expect([...byRule.values()].filter((functions) => functions.length > 1)).toEqual([]);
});

test('no file outside this folder constructs the violation of a rule', () => {
  const sources = sourcesOf('**/*.ts').filter(({ file }) => !allowed.test(file));
  expect(sources.map(({ file }) => file)).toContain('conformance/harness/judge.ts');
  const found = sources.flatMap(({ file, text }) => rulesConstructedIn(text).map((rule) => ({ file, rule })));
  expect(found).toEqual([]);
});

test.each([
  "report({ rule: 'log-matching', node, message });",
  "throw violation(expected, `n1 sent ${index}`, 'log-matching');",
  "return violated('log-matching', node, action);",
  "const rule = isLost ? 'log-matching' : undefined;",
])('recognizes the construction %s', (source) => {
  expect(rulesConstructedIn(source)).toEqual(['log-matching']);
});
