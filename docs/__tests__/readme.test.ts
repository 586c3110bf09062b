/** Checks the README's figures against the evidence, and the Chinese README against the English. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { commandCellsIn, commandsIn, fencesIn } from './testing/markdown.ts';
import { anchorOf } from '../../lab/support/anchor.ts';

const read = (page: string): string => readFileSync(join(import.meta.dirname, '..', page), 'utf8');

/** Returns the figures in links to the page of evidence, each with the anchor of its section. */
const figuresIn = (page: string) =>
  [...read(page).matchAll(/\[([^\]]+)\]\([\w./]*evidence\/README\.md#([\w-]+)\)/g)].flatMap(
    ([, text = '', anchor]) =>
      [...text.matchAll(/(\d+)(?: of |\/)(\d+)/g)].map(([, some, all]) => ({
        anchor,
        figure: `**${some} of ${all}**`,
      })),
  );

test('both READMEs quote their figures from the sections that they link to', () => {
  const sections = read('evidence/README.md').split(/\n#+ /);
  const figures = figuresIn('../README.md');
  expect(figures).not.toEqual([]);
  for (const { anchor, figure } of figures)
    expect(sections.find((text) => anchorOf(text.slice(0, text.indexOf('\n'))) === anchor)).toContain(figure);
  expect(figuresIn('zh/README.md')).toEqual(figures);
});

test('the Chinese README shows the same commands and output', () => {
  const shown = (page: string) => [...fencesIn(page), ...commandCellsIn(page)].map(commandsIn);
  expect(shown('zh/README.md')).toEqual(shown('../README.md'));
});
