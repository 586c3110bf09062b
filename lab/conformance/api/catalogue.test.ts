import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { anchorsIn } from '../../../docs/__tests__/testing/markdown.ts';
import { catalogue } from './catalogue.ts';
import { statusOfProblem } from '../../adapters/problem-types.ts';

describe('the catalogue', () => {
  test('has unique check names', () => {
    const names = catalogue.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });

  test('links only to sections that exist in the contract', () => {
    const anchors = anchorsIn('reference/contract.md');
    expect(catalogue.filter(({ section }) => !anchors.has(section)).map(({ name }) => name)).toEqual([]);
  });

  test('uses the same problem types as openapi.yaml', () => {
    const document = parse(readFileSync(new URL('../../../docs/openapi.yaml', import.meta.url), 'utf8')) as {
      components: { schemas: { ProblemType: { enum: string[] } } };
    };
    expect(Object.keys(statusOfProblem)).toEqual(document.components.schemas.ProblemType.enum);
  });
});
