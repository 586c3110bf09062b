/** Checks that every example in history.md is a valid event, and that every kind of event has an example. */
import { expect, test } from '@jest/globals';
import {
  historyEventSchema,
  observerEventSchema,
  operatorEventSchema,
} from '../lab/formats/history/history.ts';
import { faultSchema } from '../lab/formats/plan/plan.ts';
import { fencesIn } from './testing/markdown.ts';

const lines = fencesIn('history.md')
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
  const shown = new Set(lines.map((line) => (JSON.parse(line) as { f: string }).f));
  const observed = observerEventSchema.options.flatMap((option) => [...option.shape.f.values]);
  const requested = operatorEventSchema.options.flatMap((option) => [...option.shape.f.values]);
  const faults = faultSchema.options.flatMap((option) => [...option.shape.kind.values]);
  expect([...shown].sort()).toEqual(['read', 'write', 'cas', ...observed, ...requested, ...faults].sort());
});
