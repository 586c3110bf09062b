/** Where the repository's pages are on the site. All paths are relative to the repository. */
import { resolve } from 'node:path';
import { ownFiles } from '../../lab/support/own-files.ts';

export const root: string = resolve(import.meta.dirname, '../..');

/** An instructor may commit a class to a fork, so the site takes its pages only from these places. */
const places =
  /^(?:(?:ARCHITECTURE|CHANGELOG|CONTRIBUTING|README)\.md$|(?:bench|checker|docker|docs|examples(?!\/class\/.*\/)|lab|node)\/)/;

/** The files that the site may show. It reads no others. */
export const siteFiles: ReadonlySet<string> = new Set(
  ownFiles(root).filter((path) => !path.endsWith('.md') || places.test(path)),
);

/** VitePress renders every page that it finds, so it gets a copy of only the site's pages and pictures. */
export const pagesFolder: string = resolve(root, '.cache/site/pages');

/** The home pages take the places of the READMEs. */
const renamed: Readonly<Record<string, string>> = {
  'docs/home.md': 'index.md',
  'README.md': 'about.md',
  'docs/zh/home.md': 'docs/zh/index.md',
  'docs/zh/README.md': 'docs/zh/about.md',
};

export const pageOnSite = (page: string): string => renamed[page] ?? page.replace(/README\.md$/, 'index.md');

export const tutorial = 'docs/tutorial/index.html';
export const playground = 'docs/playground/index.html';
