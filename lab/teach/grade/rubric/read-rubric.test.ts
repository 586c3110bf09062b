import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { contractSections } from '../../../conformance/api/catalogue.ts';
import { FileError } from '../../../support/file-error.ts';
import { courseRubric, readRubric } from './read-rubric.ts';
import { rubricPoints, scoreKey } from './rubric.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-rubric-'));
  await writeFile(join(directory, 'quiet.yaml'), 'nodes: [n1, n2, n3]\ndurationMs: 2000\nschedule: []\n');
  await writeFile(join(directory, 'wrong.yaml'), 'nodes: [n1, n2, n3]\nsede: 4\n');
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const whole = `version: 1
title: Small
parts:
  - name: contract
    says: Responds.
    items:
      - { name: status, points: 1, says: Reports its status., contract: [status] }
      - { name: all-else, points: 2, says: All else., contract: rest }
  - name: reads
    says: Reads.
    needs: [idempotency]
    judgedBy: [linearizable, alive]
    items:
      - name: quiet
        points: 3.5
        says: Serves without faults.
        needs: [snapshot]
        plan: quiet.yaml
        seeds: [4, 5]
`;

async function read(text: string) {
  const file = join(directory, 'rubric.yaml');
  await writeFile(file, text);
  return readRubric(file);
}

async function problemsOf(text: string): Promise<string[]> {
  try {
    await read(text);
  } catch (error) {
    if (error instanceof FileError) return error.problems.map(({ line, message }) => `${line}: ${message}`);
    throw error;
  }
  return [];
}

test('the rubric for MIT’s course has its four parts, and a hundred points', async () => {
  const rubric = await readRubric(courseRubric);
  expect(rubric.parts.map(({ name }) => name)).toEqual(['3a', '3b', '3c', '3d']);
  expect(rubricPoints(rubric)).toBe(100);
});

describe('a rubric', () => {
  test('includes its full plans, and passes the needs of a part on to its items', async () => {
    const { title, parts } = await read(whole);
    expect(title).toBe('Small');
    expect(parts[0]?.items[0]).toMatchObject({ kind: 'contract', sections: ['status'] });
    expect(parts[1]?.items[0]).toMatchObject({
      sections: contractSections.filter((section) => section !== 'status'),
    });
    expect(parts[2]).toMatchObject({ judgedBy: ['linearizable', 'alive'] });
    expect(parts[2]?.items[0]).toMatchObject({
      kind: 'plan',
      needs: ['idempotency', 'snapshot'],
      seeds: [4, 5],
      plan: { durationMs: 2_000, nodes: ['n1', 'n2', 'n3'], schedule: [] },
    });
  });

  test.each([
    ['', { data: 0, progress: 0, harmless: 0 }],
    ['deductions: { data: 3, progress: 2, harmless: 1 }\n', { data: 80, progress: 90, harmless: 100 }],
  ])('without caps has a score for each item, and says that scores differ (%j)', async (deductions, caps) => {
    const [file, printed] = [join(directory, 'rubric.yaml'), [] as string[]];
    await writeFile(file, deductions + whole);
    const rubric = await readRubric(file, (line) => printed.push(line));
    expect(rubric.caps).toEqual(caps);
    expect(Object.fromEntries(rubric.parts.map((part) => [scoreKey(part), part.points]))).toEqual({
      'contract/status': 1,
      'contract/all-else': 2,
      'reads/quiet': 3.5,
    });
    expect(printed).toEqual([expect.stringMatching(/cores differ/)]);
  });

  test('expands rules to test cases, with a fallback plan for nodes without rpc', async () => {
    const { parts } = await read(
      whole.replace('plan: quiet.yaml', "rules: ['5.4.1']\n        plan: quiet.yaml"),
    );
    expect(parts[2]?.items[0]).toMatchObject({
      kind: 'rules',
      cases: expect.arrayContaining(['newer-last-term-wins']),
      otherwise: { kind: 'plan', seeds: [4, 5] },
    });
  });

  test('has a stable digest that changes with its points or plans', async () => {
    const { digest } = await read(whole);
    expect((await read(whole)).digest).toBe(digest);
    expect((await read(whole.replace('points: 2', 'points: 3'))).digest).not.toBe(digest);
    await writeFile(join(directory, 'quiet.yaml'), 'nodes: [n1, n2, n3]\ndurationMs: 2001\nschedule: []\n');
    expect((await read(whole)).digest).not.toBe(digest);
  });

  test('is the same, including its digest, with `description` in place of `says`', async () => {
    expect(await read(whole.replaceAll('says:', 'description:'))).toEqual(await read(whole));
  });

  test.each([
    [
      'a part without a description',
      whole.replace('    says: Reads.\n', ''),
      expect.stringMatching(/^9: parts\[1\]\.description: is missing/),
    ],
    [
      'an item without a description',
      whole.replace('says: All else., ', ''),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.description: is missing/),
    ],
    [
      'two descriptions',
      whole.replace('says: All else.', 'says: A., description: B.'),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.says: /),
    ],
    [
      'an unknown field',
      whole.replace('says: Reads.', 'say: Reads.'),
      expect.stringMatching(/^10: parts\[1\]\.say: /),
    ],
    [
      'a missing field',
      whole.replace('        points: 3.5\n', ''),
      expect.stringMatching(/^14: parts\[1\]\.items\[0\]\.points: /),
    ],
    [
      'negative points',
      whole.replace('3.5', '-1'),
      expect.stringMatching(/^15: parts\[1\]\.items\[0\]\.points: /),
    ],
    [
      'an unknown feature',
      whole.replace('[snapshot]', '[snapshots]'),
      expect.stringMatching(/^17: parts\[1\]\.items\[0\]\.needs\[0\]: /),
    ],
    [
      'an unknown property',
      whole.replace('alive]', 'lively]'),
      expect.stringMatching(/^12: parts\[1\]\.judgedBy\[1\]: .*linearizable, /),
    ],
    [
      'an unknown section',
      whole.replace('[status]', '[state]'),
      expect.stringMatching(/^7: parts\[0\]\.items\[0\]\.contract\[0\]: .*readiness, /),
    ],
    [
      'a contract field that is neither a list nor "rest"',
      whole.replace('contract: rest', 'contract: Rest'),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.contract: .*rest.*docs\/reference\/contract\.md/),
    ],
    [
      'a rule that does not exist',
      whole.replace('contract: rest', 'rules: [one-vote, two-votes]'),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.rules\[1\]: .*"two-votes"/),
    ],
    [
      'a section without quotes',
      whole.replace('contract: rest', 'rules: [5.4]'),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.rules\[0\]: .*'5\.4'/),
    ],
    [
      'the rest of no test cases',
      whole.replace('contract: rest', 'rules: rest'),
      expect.stringMatching(/^4: parts\[0\]: .*covers/),
    ],
    [
      'covered test cases that no item grades',
      whole.replace('needs: [idempotency]', 'covers: [reads]'),
      expect.stringMatching(/^11: parts\[1\]\.covers: .*rest/),
    ],
    [
      'a missing deduction',
      `deductions: { data: 2, progress: 1 }\n${whole}`,
      expect.stringMatching(/^1: deductions\.harmless: /),
    ],
    [
      'a plan without seeds',
      whole.replace('        seeds: [4, 5]\n', ''),
      expect.stringMatching(/^14: parts\[1\]\.items\[0\]: .*seeds: \[1\]/),
    ],
    [
      'neither plan nor contract',
      whole.replace(', contract: rest', ''),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]: .*plan.*rules.*contract/),
    ],
    [
      'a duplicate name',
      whole.replace('name: all-else', 'name: status'),
      expect.stringMatching(/^8: parts\[0\]\.items\[1\]\.name: .*"status"/),
    ],
  ])('with %s is rejected with line and field', async (_, text, problem) => {
    expect(await problemsOf(text)).toContainEqual(problem);
  });

  test('is rejected if it or one of its plans is empty, or if a plan is not UTF-8', async () => {
    await writeFile(join(directory, 'empty.yaml'), '');
    await expect(read(whole.replace('quiet.yaml', 'empty.yaml'))).rejects.toThrow(/empty\.yaml: .*empty/);
    await writeFile(join(directory, 'old.yaml'), '# für alle\nnodes: [n1]\n', 'latin1');
    await expect(read(whole.replace('quiet.yaml', 'old.yaml'))).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringMatching(/old\.yaml .*UTF-8/),
    });
    expect(await problemsOf('')).toEqual([expect.stringMatching(/^undefined: .*empty/)]);
  });

  test('with invalid YAML is rejected with the line number', async () => {
    expect((await problemsOf('title: [\n'))[0]).toMatch(/^[12]: /);
  });

  test('with an invalid plan is rejected with the line number in that plan', async () => {
    const text = whole.replace('plan: quiet.yaml', 'plan: wrong.yaml');
    await expect(read(text)).rejects.toThrow(/wrong\.yaml:2: sede: /);
    await expect(read(whole.replace('quiet.yaml', 'none.yaml'))).rejects.toThrow(
      /none\.yaml.*ENOENT|ENOENT.*none\.yaml/,
    );
  });
});

test('the default rubric has a hundred points', async () => {
  const rubric = await readRubric(join(import.meta.dirname, './default/rubric.yaml'));
  expect(rubricPoints(rubric)).toBe(100);
});

test('refuses a plan with file damage', async () => {
  const step = '{ id: a, afterMs: 0, forMs: 1, fault: { kind: corrupt, target: n1, how: flip } }';
  await writeFile(
    join(directory, 'damage.yaml'),
    `nodes: [n1, n2, n3]\ndurationMs: 2000\nschedule: [${step}]\n`,
  );
  await expect(read(whole.replace('quiet.yaml', 'damage.yaml'))).rejects.toThrow(/corrupt.*grade/);
});
