/** Writes a redirect for each former page of the site. A script does it, because only the browser knows the anchor. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { SiteConfig } from 'vitepress';
import { htmlPage, inlineScripts, moduleScript } from '../../lab/results/report/html-page.ts';
import { markup } from '../../lab/support/escape.ts';
import { formerPages } from './former-pages.ts';
import { pageOnSite } from './paths.ts';

const onSite = (link: string): string =>
  link.replace(/^[^#]+/, (page) => pageOnSite(join('docs', page)).replace(/\.md$/, '.html'));

export async function writeRedirects({ outDir }: SiteConfig): Promise<void> {
  for (const [path, { to, moved = {} }] of Object.entries(formerPages)) {
    const file = onSite(path);
    const urlOf = (link: string): string => relative(dirname(file), onSite(link));
    const urls = Object.fromEntries(
      Object.entries(moved).map(([anchor, link]) => [`#${encodeURI(anchor)}`, urlOf(link)]),
    );
    const script = `location.replace(${JSON.stringify(urls)}[location.hash] ?? ${JSON.stringify(urlOf(to))} + location.hash)`;
    const html = htmlPage({
      title: 'Moved',
      heading: { headline: 'This page has moved' },
      css: '',
      body: [
        markup`<main><p><a href="${urlOf(to)}">Open it at its new address.</a></p></main>`,
        moduleScript(script),
      ],
      allows: [inlineScripts],
    });
    await mkdir(join(outDir, dirname(file)), { recursive: true });
    await writeFile(join(outDir, file), html);
  }
}
