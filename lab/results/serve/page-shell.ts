/** The parts that all served pages share. They look like the playground. */
import { escaped } from '../../support/escape.ts';
import { htmlPage, styleSheets, type Scripts } from '../report/html-page.ts';

const css = styleSheets('results/report/page/panels.css', 'results/serve/page/page.css');

export function servedPage(title: string, body: readonly string[], scripts: Scripts = 'no scripts'): string {
  return htmlPage(title, css, body, scripts);
}

/** A page with one sentence, as for a wrong address. */
export function messagePage(title: string, sentence: string): string {
  return servedPage(title, [
    `<header class="row"><h1>${escaped(title)}</h1></header>`,
    `<main><p>${escaped(sentence)}</p><p><a href="/">All runs</a></p></main>`,
  ]);
}
