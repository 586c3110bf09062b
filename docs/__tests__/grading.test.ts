/** Checks the examples and the table of points in grading.md against the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readRubric } from '../../lab/grade/rubric/read-rubric.ts';
import { rubricFileSchema } from '../../lab/grade/rubric/rubric-file.ts';
import { manifestSchema } from '../../lab/formats/manifest.ts';
import { fencesIn } from './testing/markdown.ts';

const page = readFileSync(new URL('../reference/grading.md', import.meta.url), 'utf8');
const fences = (language: string) =>
  fencesIn('reference/grading.md').filter((fence) => fence.language === language);

test('the example raft-lab.json is valid, and every field is documented', () => {
  for (const { text } of fences('json'))
    expect(manifestSchema.safeParse(JSON.parse(text))).toHaveProperty('success', true);
  for (const field of Object.keys(manifestSchema.shape)) expect(page).toContain(`\`${field}\``);
});

test.each([0, 1])('example rubric %i is valid', (at) => {
  expect(rubricFileSchema.safeParse(parse(fences('yaml')[at]?.text ?? ''))).toHaveProperty('success', true);
});

test('the table of parts and points matches the default rubric', async () => {
  const { parts } = await readRubric(join(import.meta.dirname, '../../lab/grade/rubric/default/rubric.yaml'));
  const section = page.slice(page.indexOf('## The rubric that comes')).split('\n## ')[0] ?? '';
  const rows = [...section.matchAll(/^\| ([a-z-]+) +\| (\d+) +\|/gm)].map(([, name, points]) => [
    name,
    Number(points),
  ]);
  expect(rows).toEqual(parts.map(({ name, points }) => [name, points]));
});
