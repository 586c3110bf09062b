/** The file of a small test: what was written can be read, and everything else is refused with its cause. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { reproducerOfCase } from '../shrink/shrink-run.ts';
import { readReproducer, smallTest, writeReproducer } from './reproducer.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'small-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const lostLog = smallTest({
  mistake: 'log-remembered',
  seen: 'n1 lacks "steps": [\n',
  voters: 5,
  snapshotEntries: 8,
  steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
  node: undefined,
});

test('a small test is read as it was written, with a line for each step', async () => {
  const file = join(folder, 'written.json');
  await writeReproducer(file, lostLog);
  expect(await readReproducer(file)).toEqual(lostLog);
  expect((await readFile(file, 'utf8')).split('\n')).toContain('    {"do":"restart"}');
});

test.each<[string, object | string, string]>([
  ['another format', { ...lostLog, format: 'jepsen' }, 'is no small test: such a file begins with'],
  [
    'a newer version',
    { ...lostLog, version: 2 },
    'of version 2, and this lab knows version 1. Use a newer lab',
  ],
  ['an unknown step', { ...lostLog, steps: [{ do: 'explode' }] }, 'steps[0].do: '],
  [
    'an unknown field',
    { ...lostLog, steps: [{ do: 'restart', after: 3 }] },
    'steps[0].after: there is no such field',
  ],
  [
    'a step at the wrong place',
    { ...lostLog, steps: [{ do: 'wait' }, { do: 'behind' }] },
    '"behind" can only be first',
  ],
  [
    'a node at two places',
    { ...lostLog, steps: [{ do: 'members', voters: ['n1', 'n2'], learners: ['n2'] }] },
    'no node is voter and learner at once',
  ],
  ['an unknown rule', { ...lostLog, mistake: 'rudeness' }, 'mistake: no known rule'],
])('%s is refused', async (_, content, cause) => {
  const file = join(folder, 'refused.json');
  await writeFile(file, typeof content === 'string' ? content : JSON.stringify(content));
  await expect(readReproducer(file)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(cause),
  });
});

const byHand = (steps: string, { voters = 3, version = '1', rest = '' } = {}): string =>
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
  const file = join(folder, 'by-hand.json');
  await writeFile(file, text);
  return readReproducer(file);
}

test.each<[string, string, number | undefined, string]>([
  ['a trailing comma', byHand(`${wait},`), 5, 'comma'],
  ['a trailing comma in a step', byHand('{ "do": "wait", }'), 5, 'comma'],
  ['two commas', byHand(`${wait},, ${wait}`), 5, 'missing'],
  ['a missing comma', byHand(`${wait}\n${wait}`), 6, "','"],
  ['a line comment', byHand(`// ${wait}`), 5, 'comments'],
  ['a block comment', byHand(`${wait} /* later */`), 5, 'comments'],
  ['a quotation', byHand(wait).replaceAll(/^/gm, '> '), 1, '">"'],
  ['a fence', `\n\`\`\`json\n${byHand(wait)}\n\`\`\``, 2, 'fence'],
  ['a closing fence', `${byHand(wait)}\n\`\`\``, 8, 'fence'],
  ['typographic quotes', byHand('{ “do”: “wait” }'), 5, 'double quotes'],
  ['a value without quotes', byHand('{ "do": wait }'), 5, 'double quotes'],
  ['a no-break space', byHand('{ "do":\u00A0"wait" }'), 5, 'no-break'],
  ['a missing end', byHand(wait).slice(0, -2), 6, 'JSON'],
  ['nothing', '\n', undefined, 'empty'],
  ['a version in quotes', byHand(wait, { version: '"1"' }), 2, 'without quotes'],
  ['a field twice', byHand('{ "do": "wait", "do": "late" }'), 5, 'twice'],
  [
    'an absent candidate',
    byHand(`${wait},\n{ "do": "ask", "peer": "n4" }`),
    6,
    'step 2: n4 is none of the 3',
  ],
  ['an absent leader', byHand('{ "do": "lead", "peer": "n5" }'), 5, 'n5 is none'],
  ['an absent successor', byHand('{ "do": "transfer", "peer": "n4" }'), 5, 'n4 is none'],
  ['an absent voter', byHand('{ "do": "elect", "by": ["n2"], "late": ["n4"] }'), 5, 'n4 is none'],
  ['an absent link', byHand('{ "do": "connect", "to": ["n2", "n6"] }'), 5, 'n6 is none'],
  [
    'an absent candidate, and a node',
    byHand('{ "do": "ask", "peer": "n4" }', { rest: record }),
    5,
    'n4 is none',
  ],
  ['a peer that no cluster has', byHand('{ "do": "lead", "peer": "n9" }', { rest: record }), 5, 'n9 is none'],
])('a file with %s is refused with the line and the cause', async (_, text, line, cause) => {
  await expect(read(text)).rejects.toMatchObject({
    code: 'usage',
    problems: [{ line, message: expect.stringContaining(cause) }],
  });
});

test.each([
  [
    'that an earlier step adds',
    '{ "do": "members", "voters": ["n1", "n2", "n4"] }, { "do": "ask", "peer": "n4" }',
    '',
  ],
  ['that shrinking has left behind', '{ "do": "elect", "by": ["n2", "n4"] }', record],
])('a step may name a peer %s', async (_, steps, rest) => {
  await expect(read(byHand(steps, { rest }))).resolves.toMatchObject({ voters: 3 });
});

test.each([
  ['a step that does nothing', smallTest({ ...lostLog, voters: 4, steps: [{ do: 'ask', peer: 'n5' }] })],
  ['a test case with one voter', reproducerOfCase('works-alone', '', undefined)],
])('the lab reads what it has written of %s', async (_, written) => {
  const file = join(folder, 'own.json');
  await writeReproducer(file, written);
  expect(await readReproducer(file)).toEqual(written);
});
