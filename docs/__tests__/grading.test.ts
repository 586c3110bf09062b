/** Checks the examples, points and calculations in the pages about grading against the code. */
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { courseRubric, defaultRubric, readRubric } from '../../lab/teach/grade/rubric/read-rubric.ts';
import { rubricFileSchema } from '../../lab/teach/grade/rubric/rubric-file.ts';
import { describeCalculation } from '../../lab/teach/grade/score/calculation.ts';
import { manifestSchema } from '../../lab/formats/manifest.ts';
import { packageRegistries } from '../../lab/hosts/docker/images/package-registries.ts';
import { fencesIn, readPage } from './testing/markdown.ts';

const page = readPage('reference/grading.md');
const fences = (language: string) =>
  ['reference/grading.md', 'teach/rubrics.md']
    .flatMap(fencesIn)
    .filter((fence) => fence.language === language);

test('the example raft-lab.json is valid, and every field is documented', () => {
  for (const { text } of fences('json'))
    expect(manifestSchema.safeParse(JSON.parse(text))).toHaveProperty('success', true);
  for (const field of Object.keys(manifestSchema.shape)) expect(page).toContain(`\`${field}\``);
});

test('every host that a build can reach is documented', () => {
  for (const host of packageRegistries) expect(readPage('reference/dockerfile.md')).toContain(`\`${host}\``);
});

const isOverrides = ({ text }: { readonly text: string }): boolean => text.startsWith('submissions:');

test.each(fences('yaml').filter(isOverrides))(
  'the overrides at $file:$line are those of the guide',
  ({ text }) => {
    expect(readPage('teach/disputes.md')).toContain(text);
  },
);

test.each(fences('yaml').filter((fence) => !isOverrides(fence)))(
  'the rubric at $file:$line is valid',
  ({ text }) => {
    expect(rubricFileSchema.safeParse(parse(text))).toHaveProperty('success', true);
  },
);

test('the table of parts and points matches the default rubric', async () => {
  const { parts } = await readRubric(defaultRubric);
  const section = page.slice(page.indexOf('## The rubric that comes')).split('\n## ')[0] ?? '';
  const rows = [...section.matchAll(/^\| ([a-z-]+) +\| (\d+) +\|/gm)].map(([, name, points]) => [
    name,
    Number(points),
  ]);
  expect(rows).toEqual(parts.map(({ name, points }) => [name, points]));
});

test('the table of caps matches both built-in rubrics', async () => {
  const rows = readPage('teach/score.md').matchAll(/^\| `(\w+)` .*\| (\d+) % +\|$/gm);
  const caps = Object.fromEntries([...rows].map(([, severity = '', cap]) => [severity, Number(cap)]));
  for (const file of [defaultRubric, courseRubric]) expect((await readRubric(file)).caps).toEqual(caps);
});

test.each(['teach/score.md', 'teach/rubrics.md', 'reference/grading.md'])(
  'the calculations in %s are those of grade',
  (file) => {
    const calculations = [
      ...readPage(file).matchAll(/(\d+) × min\((\d+)\/(\d+), (\d+) %\) = \d+(?:\.\d+)?/g),
    ];
    expect(calculations).not.toEqual([]);
    for (const [shown, ...numbers] of calculations) {
      const [points = 0, passed = 0, tests = 0, cap = 0] = numbers.map(Number);
      expect(
        describeCalculation({ points, passed, tests, cap, source: 'tests', worst: undefined }).score,
      ).toBe(shown);
    }
  },
);
