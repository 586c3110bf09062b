/** Checks that contract.md agrees with openapi.yaml, and that its JSON examples match their schemas. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { apiDocument, compileSchema } from './testing/api-document.ts';
import { fencesIn } from './testing/markdown.ts';

const page = readFileSync(new URL('../reference/contract.md', import.meta.url), 'utf8');

const examples = fencesIn('reference/contract.md').flatMap(({ line, text, marks }) =>
  marks.filter((mark) => mark.startsWith('schema=')).map((mark) => ({ line, text, schema: mark.slice(7) })),
);

describe('reference/contract.md', () => {
  test.each(examples)('line $line shows a valid $schema', ({ text, schema }) => {
    const validate = compileSchema({ $ref: `#/components/schemas/${schema}` });
    validate(JSON.parse(text));
    expect(validate.errors ?? []).toEqual([]);
  });

  test('lists the same problem types as openapi.yaml', () => {
    const inPage = [...page.matchAll(/^\| (\d{3}) +\| `([a-z-]+)` /gm)].map(([, , type]) => type);
    const { ProblemType } = apiDocument.components.schemas as { ProblemType: { enum: string[] } };
    expect(inPage).toEqual(ProblemType.enum);
  });

  test('lists the same status fields as openapi.yaml', () => {
    const table = page.slice(page.indexOf('| field '), page.indexOf('A node that has just started'));
    const inPage = table
      .split('\n')
      .flatMap((row) => [...(row.split('|')[1] ?? '').matchAll(/`(\w+)`/g)].map(([, field]) => field));
    const { Status } = apiDocument.components.schemas as { Status: { properties: Record<string, unknown> } };
    expect(inPage.sort()).toEqual(Object.keys(Status.properties).sort());
  });

  test('mentions every path of openapi.yaml', () => {
    for (const path of Object.keys(apiDocument.paths)) expect(page).toContain(path);
  });
});
