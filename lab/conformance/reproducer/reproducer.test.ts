/**
 * Tests that a reproducer file can be written and read back, and that the error for an invalid file explains
 * what is wrong.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { jsonProblem } from './json-problem.ts';
import { reproducerOfCase } from '../shrink/shrink-run.ts';
import { readReproducer, createReproducer, writeReproducer } from './reproducer.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'reproducer-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const lostLog = createReproducer({
  mistake: 'log-remembered',
  seen: 'n1 lacks "steps": [\n',
  voters: 5,
  snapshotEntries: 8,
  steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
  node: undefined,
});

test('reads a reproducer back as it was written, with one line per step', async () => {
  const file = join(folder, 'written.json');
  await writeReproducer(file, lostLog);
  expect(await readReproducer(file)).toEqual(lostLog);
  expect((await readFile(file, 'utf8')).split('\n')).toContain('    {"do":"restart"}');
});

test.each<[string, object, string]>([
  ['another format', { ...lostLog, format: 'jepsen' }, lostLog.format],
  ['a reference to a run', { format: 'raft-lab run', run: 'fuzz/seed-7' }, 'fuzz/seed-7'],
  ['a newer version', { ...lostLog, version: 27 }, 'version 27'],
  ['an unknown step', { ...lostLog, steps: [{ do: 'explode' }] }, 'steps[0].do: '],
  ['an unknown field', { ...lostLog, steps: [{ do: 'restart', after: 3 }] }, 'steps[0].after: '],
  ['a misplaced step', { ...lostLog, steps: [{ do: 'wait' }, { do: 'behind' }] }, 'steps: `behind`'],
  [
    'a node that is both voter and learner',
    { ...lostLog, steps: [{ do: 'members', voters: ['n1', 'n2'], learners: ['n2'] }] },
    'steps[0]: ',
  ],
  ['an unknown rule', { ...lostLog, mistake: 'rudeness' }, 'mistake: '],
])('rejects %s, and names the field or value', async (_, content, detail) => {
  const file = join(folder, 'rejected.json');
  await writeFile(file, JSON.stringify(content));
  await expect(readReproducer(file)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(detail),
  });
});

const handwritten = (steps: string, { voters = 3, version = '1', rest = '' } = {}): string =>
  [
    '{',
    `  "format": "raft-lab small test", "version": ${version},`,
    `  "mistake": "answers", "seen": "a, ] // > 'b'", "voters": ${voters}, "snapshotEntries": 8,${rest}`,
    '  "steps": [',
    `    ${steps}`,
    '  ]',
    '}',
  ].join('\n');
const wait = '{ "do": "wait" }';
const record =
  ' "node": {"version":1,"cluster":"process","node":{"kind":"reference"},"env":{},"withheld":[]},';

async function read(text: string): Promise<unknown> {
  const file = join(folder, 'handwritten.json');
  await writeFile(file, text);
  return readReproducer(file);
}

const syntaxErrors: [string, string, number | undefined][] = [
  ['a trailing comma', handwritten(`${wait},`), 5],
  ['a trailing comma in a step', handwritten('{ "do": "wait", }'), 5],
  ['two commas', handwritten(`${wait},, ${wait}`), 5],
  ['a missing comma', handwritten(`${wait}\n${wait}`), 6],
  ['a line comment', handwritten(`// ${wait}`), 5],
  ['a block comment', handwritten(`${wait} /* later */`), 5],
  ['a Markdown quotation', handwritten(wait).replaceAll(/^/gm, '> '), 1],
  ['a code fence', `\n\`\`\`json\n${handwritten(wait)}\n\`\`\``, 2],
  ['a closing code fence', `${handwritten(wait)}\n\`\`\``, 8],
  ['typographic quotes', handwritten('{ “do”: “wait” }'), 5],
  ['a value without quotes', handwritten('{ "do": wait }'), 5],
  ['a no-break space', handwritten('{ "do":\u00A0"wait" }'), 5],
  ['a missing closing brace', handwritten(wait).slice(0, -2), 6],
  ['no content', '\n', undefined],
];

test.each(syntaxErrors)('rejects a file with %s, and names the line', async (_, text, line) => {
  await expect(read(text)).rejects.toMatchObject({
    code: 'usage',
    problems: [{ line, message: jsonProblem(text)?.message }],
  });
});

test('explains each syntax error', () => {
  const lines = syntaxErrors.map(([name, text]) => `${name}: ${jsonProblem(text)?.message}\n`);
  expectGolden(lines.join(''), new URL('testdata/syntax-errors.txt', import.meta.url));
});

test.each<[string, string, number, string]>([
  ['a version in quotes', handwritten(wait, { version: '"1"' }), 2, 'version: '],
  ['a duplicate field', handwritten('{ "do": "wait", "do": "late" }'), 5, 'do'],
  ['an absent candidate', handwritten(`${wait},\n{ "do": "ask", "peer": "n4" }`), 6, '2: n4'],
  ['an absent leader', handwritten('{ "do": "lead", "peer": "n5" }'), 5, 'n5'],
  ['an absent successor', handwritten('{ "do": "transfer", "peer": "n4" }'), 5, 'n4'],
  ['an absent voter', handwritten('{ "do": "elect", "by": ["n2"], "late": ["n4"] }'), 5, 'n4'],
  ['an absent link', handwritten('{ "do": "connect", "to": ["n2", "n6"] }'), 5, 'n6'],
  [
    'an absent candidate and a `node` field',
    handwritten('{ "do": "ask", "peer": "n4" }', { rest: record }),
    5,
    'n4',
  ],
  ['a peer that no cluster has', handwritten('{ "do": "lead", "peer": "n9" }', { rest: record }), 5, 'n9'],
])('rejects a file with %s, and names the line and the field or peer', async (_, text, line, detail) => {
  await expect(read(text)).rejects.toMatchObject({
    code: 'usage',
    problems: [{ line, message: expect.stringContaining(detail) }],
  });
});

test.each([
  [
    'that an earlier step adds',
    '{ "do": "members", "voters": ["n1", "n2", "n4"] }, { "do": "ask", "peer": "n4" }',
    '',
  ],
  ['that is absent if the file was generated', '{ "do": "elect", "by": ["n2", "n4"] }', record],
])('a step may name a peer %s', async (_, steps, rest) => {
  await expect(read(handwritten(steps, { rest }))).resolves.toMatchObject({ voters: 3 });
});

test.each([
  [
    'a step that does nothing',
    createReproducer({ ...lostLog, voters: 4, steps: [{ do: 'ask', peer: 'n5' }] }),
  ],
  ['a test case with one voter', reproducerOfCase('works-alone', '', undefined)],
])('reads back a generated reproducer with %s', async (_, written) => {
  const file = join(folder, 'own.json');
  await writeReproducer(file, written);
  expect(await readReproducer(file)).toEqual(written);
});
