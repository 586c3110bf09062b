/** Tests reading and updating a file of expected failures. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { fencesIn } from '../../docs/__tests__/testing/markdown.ts';
import type { Comparison } from '../check/expected/expected-failures.ts';
import { messageOf } from '../support/lab-error.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { parseEntries, readExpectedFailures } from './read-expected-failures.ts';
import { updateExpectedFailures } from './update-expected-failures.ts';

const folder = mkdtempSync(join(tmpdir(), 'raft-lab-expected-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(content: string | Buffer, name = 'known.yaml'): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const entriesIn = async (file: string) => (await readExpectedFailures(file))?.entries;

const text = '# Ours.\n- case: one-vote\n  reason: first # Since May.\n- property: alive\n  reason: second\n';
const oneVote = { case: 'one-vote', rule: 'one-vote-a-term', reason: 'first' } as const;
const alive = { property: 'alive', reason: 'second' };

test.each([
  ['LF', text],
  ['a BOM and CRLF', `\uFEFF${text.replaceAll('\n', '\r\n')}`],
  ['CR', text.replaceAll('\n', '\r')],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['JSON', JSON.stringify([oneVote, alive])],
])('reads and updates a file with %s', async (_, content) => {
  const file = saved(content);
  expect(await entriesIn(file)).toEqual([oneVote, alive]);
  await updateExpectedFailures({ ...nothing, file, expected: [found] });
  expect(await entriesIn(file)).toEqual([oneVote, alive, added]);
});

test.each(['', '[]', '# None yet.\n', '---\n'])('%j has no entries, and can be updated', async (content) => {
  const file = saved(content);
  expect(await entriesIn(file)).toEqual([]);
  await updateExpectedFailures({ ...nothing, file, expected: [found] });
  expect(await entriesIn(file)).toEqual([added]);
});

test('the example in the docs is valid', async () => {
  const [example] = fencesIn('reference/expected-failures.md').filter(({ language }) => language === 'yaml');
  expect(await parseEntries(example?.text ?? '', 'docs')).toHaveLength(3);
});

test('a missing file is an error, unless it is about to be written', async () => {
  const file = join(folder, 'missing.yaml');
  await expect(readExpectedFailures(file)).rejects.toMatchObject({ code: 'usage' });
  expect(await readExpectedFailures(file, true)).toMatchObject({ entries: [] });
});

test('an invalid file is rejected with the line and the cause', async () => {
  const messages = [
    '- case: one-vote',
    '- case: one-vote\n  reason: " "',
    '- case: one-vot\n  reason: r',
    '- rule: Terms-Grow\n  reason: r',
    '- property: lab\n  reason: r',
    '- case: one-vote\n  property: alive\n  reason: r',
    '- case: steps\n  reason: r',
    '- reason: r',
    '- property: linearizable\n  harm: stale\n  reason: r',
    '- harm: stale-read\n  reason: r',
    '- test: one-vote\n  reason: r',
    '- case: one-vote\n  reason: r\n  flaky: yes',
    '- case: one-vote\n  reason: r\n- case: one-vote\n  reason: s',
    'one-vote: r',
    '- one-vote',
  ].map(async (content) => {
    try {
      return `accepted: ${JSON.stringify(await parseEntries(content, 'known.yaml'))}`;
    } catch (error) {
      return messageOf(error).split('\n').slice(0, -1).join('\n');
    }
  });
  expectGolden(
    `${(await Promise.all(messages)).join('\n')}\n`,
    new URL('testdata/expected-failures-errors.txt', import.meta.url),
  );
});

const nothing: Omit<Comparison, 'file'> = { exitCode: 0, expected: [], unexpected: [], noLongerFailing: [] };
const added = { property: 'messages', rule: 'terms-grow', reason: 'third' } as const;
const found = { ...added, seen: 'n1 printed\n- rule: log-matching' };

test('an update keeps reasons, comments and line endings', async () => {
  const before = text.replaceAll('\n', '\r\n');
  const file = saved(before);
  await updateExpectedFailures({
    ...nothing,
    file,
    expected: [{ ...oneVote, reason: 'other', seen: '' }, found],
  });
  expect(readFileSync(file, 'utf8').slice(0, before.length)).toBe(before);
});

test('an update lists a harm once, without the rules that were diagnosed', async () => {
  const file = saved('');
  const stale = { property: 'linearizable', harm: 'stale-read', reason: 'local' } as const;
  const expected = [{ ...stale, rule: 'reads-need-round', seen: '' } as const, { ...stale, seen: '' }];
  await updateExpectedFailures({ ...nothing, file, expected });
  expect(await entriesIn(file)).toEqual([stale]);
});

test('an update removes a test case that passed, but not a property of a random run', async () => {
  const file = saved(text);
  const counts = await updateExpectedFailures({ ...nothing, file, noLongerFailing: [oneVote, alive] });
  expect(counts).toEqual({ added: 0, removed: 1 });
  expect(await entriesIn(file)).toEqual([alive]);
  expect(readFileSync(file, 'utf8')).toContain('Ours');
});

test.each(['new.yaml', 'new.json'])('an update without failures creates %s', async (name) => {
  const file = join(folder, name);
  await updateExpectedFailures({ ...nothing, file });
  expect(await entriesIn(file)).toEqual([]);
});

test('an update keeps a reason that an alias shares with a removed entry', async () => {
  const file = saved('- case: one-vote\n  reason: &shared second\n- property: alive\n  reason: *shared\n');
  await updateExpectedFailures({ ...nothing, file, noLongerFailing: [oneVote] });
  expect(await entriesIn(file)).toEqual([alive]);
});
