/** Checks that the former paths of pages lead somewhere. `make golden` rewrites the forwarding pages. */
import { existsSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { markdownPage } from '../../lab/legacy/measure/markdown-table.ts';
import { anchorOf } from '../../lab/support/anchor.ts';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { formerPages, type FormerPage } from '../.vitepress/former-pages.ts';
import { headingsIn } from './testing/markdown.ts';

const pages = Object.entries(formerPages);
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
    ...(page.forwards ?? []).map((anchor) => placeOf(page, anchor)),
  ]);
  expect(links.filter((link) => headingAt(link) === undefined)).toEqual([]);
});

test('no redirect hides a page', () => {
  expect(pages.filter(([path, { forwards }]) => forwards === undefined && existsSync(fileAt(path)))).toEqual(
    [],
  );
});

test.each(pages.filter(([, { forwards }]) => forwards !== undefined))('%s forwards', (path, page) => {
  const linkTo = (link: string): string => `[${headingAt(link)}](${relative(dirname(path), link)})`;
  const sections = (page.forwards ?? []).map(
    (anchor) => `- <a id="${anchor}"></a>${linkTo(placeOf(page, anchor))}`,
  );
  const text = markdownPage(
    '<!-- Generated from docs/.vitepress/former-pages.yaml by `make golden`. Do not edit. -->',
    `This page has moved to ${linkTo(page.to)}.`,
    ...(sections.length === 0 ? [] : [sections]),
  );
  expectGolden(text, fileAt(path));
});
