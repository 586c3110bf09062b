/** What the pages of `serve` add to the shell: their styles, and the link to the list. */
import { markup } from '../../support/escape.ts';
import { htmlPage, type Page } from '../report/html-page.ts';
import { styleSheets } from '../report/page-script.ts';

const css = styleSheets('results/report/page/panels.css', 'results/serve/page/page.css');

/** @param root the link to the list of runs */
export function servedPage(page: Omit<Page, 'css'>, root = './'): string {
  return htmlPage({
    toolbar: markup`<a href="${root}">All runs</a>`,
    heading: { headline: page.title },
    css,
    ...page,
  });
}

/** Returns a page that shows a single message, such as a 404 error. */
export function messagePage(title: string, sentence: string, root = './'): string {
  return servedPage({ title, body: [markup`<main><p>${sentence}</p></main>`] }, root);
}
