import { markup, type Markup } from '../../support/escape.ts';
import type { Text } from '../../explain/story/text.ts';
import { htmlPage, inlineScripts, moduleScript } from './html-page.ts';
import { viewerCss, viewerScript } from './viewer-assets.ts';

/** Returns a self-contained page whose content has one or more step-by-step views. */
export function viewerPage(
  { headline, verdict }: { readonly headline: Text; readonly verdict: string },
  content: readonly Markup[],
  { title = headline.en, toolbar = 'Step by step', css = '' } = {},
): string {
  const body = [markup`<main>`, ...content, markup`</main>`, moduleScript(viewerScript())];
  return htmlPage({
    title,
    toolbar,
    heading: { headline, verdict },
    css: `${viewerCss}\n${css}`,
    body,
    allows: [inlineScripts],
  });
}
