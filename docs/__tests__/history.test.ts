/**
 * Checks that every example in history.md is a valid event, and that every kind of event is documented. The
 * lines of all faults have one format, so history.md refers to plan.md for the kinds of fault.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import {
  historyEventSchema,
  observerEventSchema,
  operatorEventSchema,
} from '../../lab/formats/history/history.ts';
import { faultKinds } from '../../lab/formats/plan/plan.ts';
import { fencesIn } from './testing/markdown.ts';

const lines = fencesIn('reference/history.md')
  .filter(({ language }) => language === 'jsonlines')
  .flatMap(({ text }) => text.split('\n'));

test.each(lines)('%s', (line) => {
  const parsed = historyEventSchema.safeParse(JSON.parse(line));
  expect(parsed.error?.issues ?? []).toEqual([]);
});

test('the examples have consecutive indices and ascending times', () => {
  const events = lines.map((line) => JSON.parse(line) as { index: number; time: number });
  expect(events.map(({ index }) => index)).toEqual(events.map((_, position) => position));
  expect(events.map(({ time }) => time)).toEqual(events.map(({ time }) => time).sort((a, b) => a - b));
});

test('every kind of line has an example', () => {
  const events = lines.map((line) => JSON.parse(line) as { process: unknown; f: string });
  const shown = new Set(events.map(({ process, f }) => (process === 'nemesis' ? process : f)));
  const observed = observerEventSchema.options.flatMap((option) => [...option.shape.f.values]);
  const requested = operatorEventSchema.options.flatMap((option) => [...option.shape.f.values]);
  expect([...shown].sort()).toEqual(['read', 'write', 'cas', ...observed, ...requested, 'nemesis'].sort());
});

test('plan.md lists every kind of fault', () => {
  const page = readFileSync(new URL('../reference/plan.md', import.meta.url), 'utf8');
  const [table = ''] = page.slice(page.indexOf('\n| `kind` ')).split('\n\n');
  const firstColumn = table.split('\n').map((row) => row.split('|')[1] ?? '');
  const [, ...kinds] = [...firstColumn.join().matchAll(/`([\w-]+)`/g)].map(([, kind]) => kind);
  expect(kinds.sort()).toEqual(faultKinds.toSorted());
});
