/** Checks the output files with real consumers: a JSON schema validator, a JUnit parser and a CSV parser. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Ajv } from 'ajv';
import { parse } from 'csv-parse/sync';
import { parse as parseJunit } from 'junit2json';
import { entriesUnder } from '../../../support/entries-under.ts';
import { labCommand } from '../../../support/lab-command.ts';
import { expectGolden } from '../../../support/testing/golden.ts';
import { smallClass } from '../testdata/small-class.ts';
import { renderAutolab, renderGradescope, renderPrairieLearn } from './autograders.ts';
import { outputsIn, renderAll } from './outputs.ts';
import { publish } from './published-grade.ts';
import { summaryLines } from './summary.ts';
import type { ClassInfo } from './class-page.ts';

const info: ClassInfo = {
  title: 'Raft <1>',
  cluster: 'process',
  workers: [],
};
const grades = smallClass();
const files = renderAll(grades, info);
const text = (name: string): string => files.get(name) ?? '';

describe('results.json', () => {
  // Keep only the fully graded submissions. The results of the others have no score on purpose, so that
  // Gradescope reports an autograder failure.
  const complete = grades.filter(({ finished, maximum, points }) => finished && maximum === points);
  let valid: (data: unknown) => boolean;
  let errors: () => unknown;
  beforeAll(async () => {
    const schema = JSON.parse(
      await readFile(join(import.meta.dirname, 'testdata/gradescope.schema.json'), 'utf8'),
    ) as Record<string, unknown>;
    const validate = new Ajv({ allErrors: true, strict: false }).compile(schema);
    valid = (data) => validate(data);
    errors = () => validate.errors;
  });

  test.each(complete)('of $id has the shape that Gradescope documents', ({ id }) => {
    const data: unknown = JSON.parse(text(`submissions/${id}/results.json`));
    expect(valid(data) ? [] : errors()).toEqual([]);
  });

  test('fails schema validation if it is malformed', () => {
    const data = JSON.parse(text('submissions/ada/results.json')) as { tests: Record<string, unknown>[] };
    expect(valid({ ...data, points: 3 })).toBe(false);
    expect(valid({ ...data, tests: [{ ...data.tests[0], status: 'lost' }] })).toBe(false);
    expect(valid({ ...data, tests: [{ ...data.tests[0], max_score: '3' }] })).toBe(false);
  });

  test('has test scores that add up to the total', () => {
    expect(complete).toHaveLength(grades.length - 3);
    for (const { id, earned, maximum } of complete) {
      const { score, tests } = JSON.parse(text(`submissions/${id}/results.json`)) as {
        score: number;
        tests: { score: number; max_score: number }[];
      };
      expect(score).toBeCloseTo(earned);
      expect(tests.reduce((sum, testResult) => sum + testResult.score, 0)).toBeCloseTo(earned);
      expect(tests.reduce((sum, testResult) => sum + testResult.max_score, 0)).toBeCloseTo(maximum);
    }
  });

  test('explains lost points and includes the replay command', () => {
    const { tests } = JSON.parse(text('submissions/ada/results.json')) as {
      tests: { name: string; status?: string; output: string }[];
    };
    const lost = tests.filter(({ status }) => status === 'failed');
    expect(lost).toHaveLength(1);
    expect(lost[0]?.output).toContain('seen: Stale read of "x" < y.');
    expect(lost[0]?.output).toContain('process 3 at n1');
    expect(lost[0]?.output).toContain('raft-lab replay submissions/ada/runs/reads-deposed-1');
  });
});

describe('a submission that the lab could not grade', () => {
  const whole = grades.find(({ id }) => id === 'whole');
  if (whole === undefined) throw new Error('there is no such grade');
  const status = { state: 'not-graded', why: 'The machine stalled.' } as const;
  const lost = <Item extends { earned: number }>(item: Item) => ({ ...item, earned: 0, maximum: 0, status });
  /** Returns a grade whose first `count` parts were not graded, and whose other parts earned full points. */
  const without = (count: number) => {
    const parts = whole.parts.map((part, at) =>
      at < count ? { ...part, earned: 0, maximum: 0, items: part.items.map(lost) } : part,
    );
    const sum = parts.reduce((all, { earned }) => all + earned, 0);
    return { ...whole, parts, earned: sum, maximum: sum };
  };
  const json = (text: string): unknown => JSON.parse(text);

  test('has no score if a part was not graded, so that no points are given for it', () => {
    expect(json(renderGradescope(publish(without(1))))).not.toHaveProperty('score');
    expect(json(renderPrairieLearn(publish(without(1))))).toMatchObject({ gradable: false });
    expect(
      json(
        renderAutolab(publish(without(1)))
          .trim()
          .split('\n')
          .at(-1) ?? '',
      ),
    ).toEqual({
      scores: { contract: null, reads: 6.5, once: 3 },
    });
  });

  test('has no score if nothing was graded, so that it is graded again', () => {
    const nothing = without(whole.parts.length);
    const gradescope = json(renderGradescope(publish(nothing)));
    expect(gradescope).not.toHaveProperty('score');
    expect(gradescope).not.toHaveProperty('tests');
    const prairieLearn = json(renderPrairieLearn(publish(nothing)));
    expect(prairieLearn).toMatchObject({ gradable: false });
    expect(prairieLearn).not.toHaveProperty('score');
    // Autolab treats an empty `scores` object as a broken autograder, and gives 0 points for every problem.
    expect(renderAutolab(publish(nothing))).toMatch(
      /\n\{"scores":\{"contract":null,"reads":null,"once":null\}\}\n$/,
    );
  });

  test('matches the golden text of the autograder output and the terminal summary', () => {
    const samples = [
      ...grades.filter(({ id }) => ['ada', 'broken', 'unlucky', 'begun'].includes(id)),
      without(whole.parts.length),
    ];
    const rendered = [...samples.map(publish).map(renderAutolab), ...summaryLines(samples), ''].join('\n');
    expectGolden(
      rendered.replaceAll(labCommand, 'raft-lab'),
      new URL('testdata/reports.golden.txt', import.meta.url),
    );
  });

  test('gives a student on a platform the command that writes a named reproducer', () => {
    const [, content] =
      /^ {2}printf \S+ '(.*)' > stage-api-keep-going\.json$/m.exec(text('submissions/broken/autolab.txt')) ??
      [];
    expect(json(content ?? '')).toEqual(
      json(text('submissions/broken/reproducers/stage-api-keep-going.json')),
    );
  });

  test('has no score before grading starts, in case the lab fails at that point', () => {
    expect(json(text('submissions/waiting/results.json'))).not.toHaveProperty('score');
    expect(json(text('submissions/waiting/prairielearn.json'))).toMatchObject({ gradable: false });
    expect(text('submissions/waiting/autolab.txt')).toContain('"contract":null');
  });
});

test('the PrairieLearn and Autolab outputs report lost points with the evidence', () => {
  expect(JSON.parse(text('submissions/ada/prairielearn.json'))).toMatchObject({
    score: 8.5 / 12.5,
    tests: expect.arrayContaining([
      expect.objectContaining({
        name: 'reads: deposed',
        points: 0,
        max_points: 4,
        output: expect.stringContaining('seen: Stale read'),
      }),
    ]),
  });
  const printed = text('submissions/ada/autolab.txt');
  expect(printed).toContain('seen: Stale read');
  expect(printed).toMatch(/\n\{"scores":\{"contract":3,"reads":2\.5,"once":3\}\}\n$/);
});

describe('junit.xml', () => {
  test('parses, with the expected numbers of failures, errors and skips', async () => {
    const suites = await parseJunit(text('junit.xml'));
    if (suites == null || !('testsuite' in suites)) throw new Error('no suites');
    const cases = (suites.testsuite ?? []).flatMap((suite) => suite.testcase ?? []);
    const items = grades.flatMap(({ parts, finished }) =>
      parts.flatMap((part) => part.items.map(({ status }) => (finished ? status.state : 'pending'))),
    );
    const having = (...states: string[]) => items.filter((state) => states.includes(state)).length;
    expect(cases).toHaveLength(items.length);
    expect(cases.filter(({ failure }) => failure !== undefined)).toHaveLength(having('lost', 'out-of-reach'));
    expect(cases.filter(({ error }) => error !== undefined)).toHaveLength(having('not-graded', 'pending'));
    expect(cases.filter(({ skipped }) => skipped !== undefined)).toHaveLength(
      having('not-attempted', 'unsupported'),
    );
    expect(suites).toMatchObject({
      name: 'Raft <1>',
      tests: items.length,
      failures: having('lost', 'out-of-reach'),
      errors: having('not-graded', 'pending'),
    });
  });

  test('of one submission names its parts', async () => {
    const suites = await parseJunit(text('submissions/ada/junit.xml'));
    expect(suites).toMatchObject({
      name: 'ada',
      testsuite: [{ name: 'contract' }, { name: 'reads', failures: 1 }, { name: 'once' }],
    });
  });
});

test('grades.csv has a row for each submission, and escapes spreadsheet formulas', () => {
  const rows = parse<Record<string, string>>(text('grades.csv'), { columns: true });
  expect(rows.map(({ submission, score }) => `${submission} ${score}`).join()).toBe(
    'whole 12.5,ada 8.5,broken 0,nameless 0,unlucky ,brief 1,waiting ,begun ',
  );
  expect(rows[0]).toMatchObject({
    contract: '3',
    reads: '6.5',
    once: '3',
    'not graded': '0',
    finished: 'yes',
  });
  expect(rows[0]?.name).toBe('\'=HYPERLINK("x")');
  expect(rows[4]).toMatchObject({ 'not graded': '2.5' });
  expect(rows[6]).toMatchObject({ 'not graded': '12.5', finished: 'no' });
});

describe('pages', () => {
  test('escape all text that comes from a submission', () => {
    for (const [name, page] of files)
      if (name.endsWith('.html')) expect(page).not.toMatch(/HYPERLINK\("|"x" < y/);
    expect(text('submissions/ada/index.html')).toContain('Stale read of &quot;x&quot; &lt; y.');
  });

  test('have valid links even if a submission id contains special characters', () => {
    const id = `Ada #1? 50%25 "é" & 'co'`;
    const inJson = JSON.stringify(`submissions/${id}/`).slice(1, -1);
    const ada = JSON.stringify(grades.find((grade) => grade.id === 'ada'));
    const odd = {
      ...(JSON.parse(ada.replaceAll('submissions/ada/', inJson)) as (typeof grades)[number]),
      id,
    };
    const written = renderAll([odd], info);
    const page = `submissions/${id}/index.html`;
    const targets = ['index.html', page].flatMap((name) => {
      const at = name.split('/').map(encodeURIComponent).join('/');
      const hrefs = [...(written.get(name) ?? '').matchAll(/href="([^#"][^"]*)"/g)];
      return hrefs.map(([, href = '']) => {
        const plain = href.replaceAll('&#39;', "'").replaceAll('&amp;', '&');
        return decodeURIComponent(new URL(plain, `file:///${at}`).pathname.slice(1));
      });
    });
    const run = `submissions/${id}/runs/reads-deposed-1/report.html`;
    expect(new Set(targets)).toEqual(new Set([page, 'grades.csv', 'junit.xml', 'index.html', run]));
  });

  test('list the ungraded items for the instructor', () => {
    expect(text('index.html')).toMatch(/id="not-graded"[\s\S]*reads: fresh[\s\S]*Saw nothing/);
  });

  test('show the first item to fix, or the problem that blocked grading', () => {
    expect(text('submissions/ada/index.html')).toMatch(/class="begin broken"[\s\S]*reads: deposed/);
    expect(text('submissions/broken/index.html')).toContain('node.c:1: error');
    expect(text('submissions/nameless/index.html')).toContain('raft-lab.json:2: name: is missing');
  });
});

describe('writing to disk', () => {
  let directory: string;
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-outputs-'));
  });
  afterAll(() => rm(directory, { recursive: true, force: true }));

  test('creates exactly the rendered files, with their full content', async () => {
    const write = outputsIn(directory).writeAll;
    await Promise.all([write(grades.slice(0, 2), info), write(grades, info)]);
    const found = (await entriesUnder(directory))
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(directory.length + 1));
    expect(found.toSorted()).toEqual([...files.keys()].toSorted());
    for (const name of found) expect(await readFile(join(directory, name), 'utf8')).toBe(text(name));
  });
});
