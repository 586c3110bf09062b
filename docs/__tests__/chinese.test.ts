/** Checks that each Chinese page has the same structure, commands and links as the English page. */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { fencesIn, linksIn } from './testing/markdown.ts';

const pages = globSync('*/*.md', { cwd: join(import.meta.dirname, '../zh') });

const partsOf = (page: string): string[] =>
  readFileSync(join(import.meta.dirname, '..', page), 'utf8')
    .split('\n')
    .flatMap((line) => /^(?:#+|-|\||<details>)/.exec(line)?.[0] ?? []);

/**
 * Returns the targets of a page's links, as paths relative to the folder `home`. Omits the link to the same
 * page in the other language, and the anchors in translated pages, whose headings differ.
 */
function linksFrom(page: string, home: string): string[] {
  return linksIn(page)
    .map((link) => (link.startsWith('#') ? basename(page) + link : link))
    .map((link) => (/^[a-z]+:/.test(link) ? link : relative(home, join(dirname(page), link))))
    .map((link) => pages.find((translated) => link.startsWith(`${translated}#`)) ?? link)
    .filter((link) => link !== (page.startsWith('zh/') ? `../${page.slice(3)}` : `zh/${page}`))
    .toSorted();
}

describe.each(pages)('%s', (page) => {
  test('has the same headings, list items and table rows', () =>
    expect(partsOf(`zh/${page}`)).toEqual(partsOf(page)));

  test('shows the same commands and reports', () => {
    const shown = (of: string) =>
      fencesIn(of).map(({ language, marks, text }) => ({ language, marks, text }));
    expect(shown(`zh/${page}`)).toEqual(shown(page));
  });

  test('links to the same pages', () => {
    const translated = linksFrom(`zh/${page}`, 'zh').map((link) =>
      link === 'README.md' ? '../README.md' : link.replace(/^\.\.\//, ''),
    );
    expect(translated.toSorted()).toEqual(linksFrom(page, '.'));
  });
});
