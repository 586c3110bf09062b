import { expect, test } from '@jest/globals';
import { reviewedGrade } from '../review/reviewed-grade.ts';
import type { ItemFinding, ItemStatus } from '../score/item-status.ts';
import { progress, smallRubric, submission } from '../testdata/small-class.ts';
import { lossesOf } from './feedback.ts';
import { publish } from './published-grade.ts';

const grade = publish(reviewedGrade({ cluster: 'process', rubric: smallRubric }, submission(), progress({})));
const failure = { summary: '', details: [], severity: 'data' } satisfies Partial<ItemFinding>;
const at = (name: string) => ({ source: name, excerpt: [`code of ${name}`] });
const cause = { ...at('handler'), action: 'n2 removed entry 3' };
const testCase = { ...failure, property: 'late-append', ...at('tested') };

/** Returns the first facts of a part that has lost points for a counterexample. */
function firstFacts(more: Partial<ItemFinding>, feedback: readonly ItemFinding[]): string[] {
  const findings = [{ ...failure, property: 'figure-8', harm: 'different-commands', events: ['…'], ...more }];
  const status: ItemStatus = { state: 'lost', why: '', shown: [{ findings, remarks: [], feedback }] };
  const parts = grade.parts.slice(0, 1).map((part) => ({
    ...part,
    items: part.items.slice(0, 1).map((item) => ({ ...item, hasLoss: true, status })),
  }));
  const facts = lossesOf({ ...grade, parts })[0]?.bugs[0] ?? [];
  const end = facts.findIndex(([label]) => label === 'counterexample');
  return facts.slice(0, end).map(([label, text]) => `${label} ${/handler|tested|applier/.exec(text)?.[0]}`);
}

test.each<[string, Partial<ItemFinding>, ItemFinding, string[]]>([
  [
    'its cause',
    { cause, ...at('applier') },
    testCase,
    ['start at handler', 'code handler', 'shows at applier'],
  ],
  ['the line of its panic', at('applier'), testCase, ['shows at applier', 'code applier']],
  [
    'the line of a failed test case, if it has no cause',
    { ...at('applier'), isSourceSuggested: true },
    testCase,
    ['start at tested', 'code tested', 'shows at applier'],
  ],
  [
    'its own line, if the test case is harmless',
    { ...at('applier'), isSourceSuggested: true },
    { ...testCase, severity: 'harmless' },
    ['start at applier', 'code applier'],
  ],
])('a counterexample begins with %s', (_, finding, feedback, expected) => {
  expect(firstFacts(finding, [feedback])).toEqual(expected);
});
