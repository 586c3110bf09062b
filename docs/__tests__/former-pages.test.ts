/** Checks that the former paths of pages lead somewhere. `make golden` rewrites the stubs. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, dirname, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { markdownPage } from '../../bench/support/markdown-table.ts';
import { anchorOf } from '../../lab/support/anchor.ts';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { testUnless } from '../../lab/support/testing/test-with.ts';
import { formerPages, type FormerPage } from '../.vitepress/former-pages.ts';
import { headingsIn } from './testing/markdown.ts';

const pages = Object.entries(formerPages);
const stubs = pages.filter(([, { printedBy }]) => printedBy !== undefined);
const fileAt = (path: string): URL => new URL(`../${path}`, import.meta.url);
const placeOf = ({ to, moved }: FormerPage, anchor: string): string => moved?.[anchor] ?? `${to}#${anchor}`;

function headingAt(link: string): string | undefined {
  const [page = '', anchor] = link.split('#');
  return headingsIn(page).find((heading) => anchor === undefined || anchorOf(heading) === anchor);
}

test('every former page and section leads to a heading that exists', () => {
  const links = pages.flatMap(([, page]) => [
    page.to,
    ...Object.values(page.moved ?? {}),
    ...(page.anchors ?? []).map((anchor) => placeOf(page, anchor)),
  ]);
  expect(links.filter((link) => headingAt(link) === undefined)).toEqual([]);
});

test('a former page has a file only if a release prints its path', () => {
  expect(pages.filter(([path]) => existsSync(fileAt(path)))).toEqual(stubs);
});

const git = (...words: string[]): string =>
  spawnSync('git', words, { cwd: import.meta.dirname, encoding: 'utf8' }).stdout.trim();
const testWithHistory = testUnless(
  git('rev-parse', '--is-shallow-repository') === 'false'
    ? undefined
    : 'this clone lacks the released commits',
);

testWithHistory('the released file that keeps a stub names its page', () => {
  const unnamed = stubs.filter(
    ([path, { printedBy = '' }]) => !git('show', printedBy).includes(basename(path)),
  );
  expect(unnamed).toEqual([]);
});

test.each(stubs)('the stub %s links to the new page', (path, page) => {
  const linkTo = (link: string): string => `[${headingAt(link)}](${relative(dirname(path), link)})`;
  const sections = (page.anchors ?? []).map(
    (anchor) => `- <a id="${anchor}"></a>${linkTo(placeOf(page, anchor))}`,
  );
  const text = markdownPage(
    '<!-- Generated from docs/.vitepress/former-pages.yaml by `make golden`. Do not edit. -->',
    `This page has moved to ${linkTo(page.to)}.`,
    ...(sections.length === 0 ? [] : [sections]),
  );
  expectGolden(text, fileAt(path));
});
