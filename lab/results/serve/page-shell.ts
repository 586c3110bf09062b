/** The page frame that all served pages share. It uses the same panel styles as the playground. */
import { markup, type Markup } from '../../support/escape.ts';
import { htmlPage, type Scripts } from '../report/html-page.ts';
import { styleSheets } from '../report/page-script.ts';

const css = styleSheets('results/report/page/panels.css', 'results/serve/page/page.css');

export function servedPage(title: string, body: readonly Markup[], scripts: Scripts = 'no scripts'): string {
  return htmlPage(title, css, body, scripts);
}

/** Returns a page that shows a single message, such as a 404 error. */
export function messagePage(title: string, sentence: string): string {
  return servedPage(title, [
    markup`<header class="row"><h1>${title}</h1></header>`,
    markup`<main><p>${sentence}</p><p><a href="/">All runs</a></p></main>`,
  ]);
}
