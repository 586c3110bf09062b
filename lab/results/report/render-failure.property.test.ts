import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { briefScreen } from './brief-screen.ts';
import { renderFailure } from './render-failure.ts';

const sentence = fc
  .array(fc.stringMatching(/^[a-z]{1,9}$/), { minLength: 1, maxLength: 25 })
  .map((words) => words.join(' '));
const rows = (maxLength: number) => fc.array(fc.tuple(fc.constant('label'), sentence), { maxLength });
const flag = fc.boolean();
const screens = fc.record({
  headline: sentence,
  steps: fc
    .array(fc.record({ text: sentence, isKey: flag, isSetup: flag, isInput: flag }), {
      maxLength: 30,
      size: 'max',
    })
    .map((steps) => steps.map((step, at) => ({ ...step, label: `#${at}#` }))),
  facts: rows(3),
  notes: rows(4),
  counts: rows(3),
  others: fc.array(sentence),
  links: rows(4),
  replay: fc.constant('raft-lab replay failed.scenario'),
  report: fc.constant('report.html'),
});
const sizes = fc.record({
  lines: fc.integer({ min: 5, max: 40 }),
  columns: fc.integer({ min: 80, max: 140 }),
});
const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');

test('the headline, the key steps and the explanation are whole on every screen', async () => {
  await fc.assert(
    fc.property(screens, sizes, (screen, size) => {
      const text = unwrapped(renderFailure(briefScreen(screen), size));
      const proof = [
        screen.headline,
        ...screen.steps.filter(({ isKey }) => isKey).map((step) => `${step.label} ${step.text}`),
        ...screen.facts.map((row) => row.join(' ')),
        screen.replay,
        screen.report,
      ];
      expect(proof.filter((part) => !text.includes(part))).toEqual([]);
    }),
  );
});

test('only the proof makes a screen longer than its budget', async () => {
  await fc.assert(
    fc.property(screens, sizes, (screen, size) => {
      const shown = { ...screen, links: screen.links.map(([label]) => [label, 'docs/page.md'] as const) };
      const proofAlone = renderFailure(
        { ...shown, notes: shown.notes.slice(0, 1), counts: [], others: [], links: [] },
        { ...size, lines: 0 },
      );
      expect(renderFailure(shown, size).split('\n').length).toBeLessThanOrEqual(
        Math.max(size.lines, proofAlone.split('\n').length),
      );
    }),
  );
});
