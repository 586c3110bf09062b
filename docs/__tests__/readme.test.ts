/** Checks the README's figures against the evidence, and the Chinese README against the English. */
import { expect, test } from '@jest/globals';
import { anchorOf } from '../../lab/support/anchor.ts';
import { commandCellsIn, commandsIn, fencesIn, readPage } from './testing/markdown.ts';

/** Returns the ratios and ranges in a text, in the words of the English pages. */
const figuresIn = (text: string): string[] =>
  text
    .replaceAll(/(?<=\d)\/(?=\d)/g, ' of ')
    .replaceAll(/ 到 (\d+) 分钟/g, ' to $1 minutes')
    .match(/\d+ of \d+|\d+ to \d+ \w+|\d+ %/g) ?? [];

/** Returns the figures in links to the page of evidence, each with the anchor of its section. */
const linkedFiguresIn = (page: string) =>
  [...readPage(page).matchAll(/\[([^\]]+)\]\([\w./]*evidence\/README\.md#([\w-]+)\)/g)].flatMap(
    ([, text = '', anchor]) => figuresIn(text).map((figure) => ({ anchor, figure })),
  );

test('both READMEs quote their figures from the sections that they link to', () => {
  const sections = readPage('evidence/README.md').split(/\n#+ /);
  const figures = linkedFiguresIn('../README.md');
  expect(figures).not.toEqual([]);
  for (const { anchor, figure } of figures)
    expect(sections.find((text) => anchorOf(text.slice(0, text.indexOf('\n'))) === anchor)).toContain(
      `**${figure}**`,
    );
  expect(linkedFiguresIn('zh/README.md')).toEqual(figures);
});

test('the README has at most three figures, and each links to the evidence', () => {
  const figures = figuresIn(readPage('../README.md'));
  expect(figures).toEqual(linkedFiguresIn('../README.md').map(({ figure }) => figure));
  expect(figures.length).toBeLessThanOrEqual(3);
});

test('the Chinese README shows the same commands and output', () => {
  const shown = (page: string) => [...fencesIn(page), ...commandCellsIn(page)].map(commandsIn);
  expect(shown('zh/README.md')).toEqual(shown('../README.md'));
});
