import { markup, type Markup } from '../../support/escape.ts';
import type { Text } from '../story/text.ts';
import { bilingual, htmlPage, moduleScript } from './html-page.ts';
import { viewerCss, viewerScript } from './viewer-assets.ts';

/** Returns a self-contained page whose content has one or more step-by-step views. */
export function viewerPage(
  { headline, verdict }: { readonly headline: Text; readonly verdict: 'pass' | 'fail' | 'undecided' },
  content: readonly Markup[],
  { title = headline.en, css = '' } = {},
): string {
  const body = [
    markup`<header class="${verdict} brief"><div>${bilingual('h1', headline)}</div></header>`,
    markup`<main>`,
    ...content,
    markup`</main>`,
    moduleScript(viewerScript()),
  ];
  return htmlPage(title, `${viewerCss}\n${css}`, body, 'scripts');
}
