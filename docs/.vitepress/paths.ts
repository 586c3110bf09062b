/** Where the repository's pages are on the site. All paths are relative to the repository. */
import { resolve } from 'node:path';

export const root: string = resolve(import.meta.dirname, '../..');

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
