import { expect, test } from '@jest/globals';
import type { Row } from './failure-screen.ts';
import { renderFailure, screenLines } from './render-failure.ts';

test('every finding gets a line before the first one gets more detail', () => {
  const names = Array.from({ length: 14 }, (_, at) => `case-${at}`);
  const text = renderFailure({
    headline: 'failed',
    steps: names.map((text) => ({ label: '', text })),
    output: names,
    faults: names,
    facts: names.slice(0, 3).map((name): Row => ['fact', name]),
    bugs: names.map((name) => ({ name, headline: '', severity: '', consequence: '' })),
    links: [],
  });
  expect(names.filter((name) => !text.includes(`(${name})`))).toEqual([]);
  expect(text.split('\n').length).toBeLessThanOrEqual(screenLines);
});

test('the texts of a node cannot make a screen endless, or wider than the terminal', () => {
  const long = 'word '.repeat(2_000);
  const many = Array.from({ length: 50 }, () => long);
  const rows = many.map((text): Row => ['label', text]);
  const steps = many.map((text, at) => ({ label: `${at}.`, text, isKey: at === 7, quote: () => [long] }));
  const screen = {
    headline: long,
    output: many,
    others: many,
    facts: rows,
    counts: rows,
    notes: rows,
    steps,
  };
  const lines = renderFailure({ ...screen, replay: 'raft-lab replay x', links: [] }, { columns: 40 }).split(
    '\n',
  );
  expect(lines.length).toBeLessThanOrEqual(55);
  expect(lines.filter(({ length }) => length > 40)).toEqual([]);
  expect(lines.at(-1)).toContain('raft-lab replay x');
});

test('another failure is whole, or only named', () => {
  const screen = { headline: 'failed', others: [`quorum: ${'word '.repeat(30)}end`], links: [] };
  expect(renderFailure(screen)).toMatch(/word end$/);
  expect(renderFailure(screen, { lines: 3 })).toMatch(/quorum$/);
});

test('a long proof does not displace an essential link', () => {
  const steps = Array.from({ length: 30 }, (_, at) => ({ label: `${at} s`, text: 'event', isKey: true }));
  const links = [
    ['next step', '2.3', 'essential'],
    ['read', 'chapter.md', 'essential'],
    ['taught in', 'earlier.md'],
  ] as const;
  const text = renderFailure({ headline: 'x', steps, links, report: 'report.html' }, { lines: 21 });
  expect(links.map(([, link]) => text.includes(link))).toEqual([true, true, false]);
});
