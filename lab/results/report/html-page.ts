/** The shell of every page that the lab writes or serves: the header, the width and the theme. */
import { markup, nothing, stacked, trusted, type Content, type Markup } from '../../support/escape.ts';
import type { Text } from '../../explain/story/text.ts';
import { shellCss, themeScript, themeScriptHash } from './shell-assets.ts';

export interface Heading {
  readonly headline: Text | string;
  /** Shown as a badge before the headline, and as the colour behind it. */
  readonly verdict?: string;
  readonly beside?: Markup;
  readonly below?: readonly Markup[];
}

export interface Page {
  readonly title: string;
  /** Follows "Raft Lab" in the header: the kind of page, or a link to the page above it. */
  readonly toolbar?: Content;
  /** Absent if the page's script renders its title and its controls into `#toolbar`. */
  readonly heading?: Heading;
  readonly css: string;
  readonly head?: readonly Markup[];
  readonly body: readonly Markup[];
  /** Directives of the content security policy. By default, the page loads nothing, and runs only the theme switch. */
  readonly allows?: readonly string[];
}

export const inlineScripts = "script-src 'unsafe-inline'";

export const logo: Markup = markup`<svg viewBox="0 0 20 20" aria-hidden="true"><circle cx="10" cy="4.5" r="4"/><circle cx="4" cy="15" r="3"/><circle cx="16" cy="15" r="3"/></svg>`;
const themeLabel = 'Switch between light and dark';

export function htmlPage({
  title,
  toolbar = nothing,
  heading,
  css,
  head = [],
  body,
  allows = [`script-src ${themeScriptHash()}`],
}: Page): string {
  const policy = trusted(["default-src 'none'", "style-src 'unsafe-inline'", ...allows].join('; '));
  return stacked([
    markup`<!doctype html>`,
    markup`<html lang="en">`,
    markup`<head>`,
    markup`<meta charset="utf-8">`,
    markup`<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    markup`<meta name="viewport" content="width=device-width, initial-scale=1">`,
    markup`<title>${title} · Raft Lab</title>`,
    ...head,
    markup`<style>${trusted([shellCss(), css].join('\n'))}</style>`,
    markup`<script>${trusted(themeScript())}</script>`,
    markup`</head>`,
    markup`<body>`,
    markup`<header>`,
    markup`<div class="masthead"><b class="brand">${logo}Raft Lab</b><div id="toolbar">${toolbar}</div><button id="theme" aria-label="${themeLabel}" title="${themeLabel}">◐</button></div>`,
    heading === undefined ? nothing : headingHtml(heading),
    markup`</header>`,
    ...body,
    markup`</body>`,
    markup`</html>`,
    nothing,
  ]).text;
}

function headingHtml({ headline, verdict, beside = nothing, below = [] }: Heading): Markup {
  const title = typeof headline === 'string' ? markup`<h1>${headline}</h1>` : bilingual('h1', headline);
  return stacked([
    markup`<div class="heading ${verdict ?? ''}">`,
    markup`<div class="headline">${verdict === undefined ? nothing : badge(verdict)}${title}${beside}</div>`,
    ...below,
    markup`</div>`,
  ]);
}

/** @param style the class that sets the colour, such as a verdict */
export function badge(style: string, word = style): Markup {
  return markup`<b class="badge ${style}">${word}</b>`;
}

/** Returns the element for one of the lab's own scripts. */
export function moduleScript(source: string): Markup {
  return markup`<script type="module">${trusted(source)}</script>`;
}

/**
 * Returns an element with English text. The page script swaps in the Chinese text if the browser prefers
 * Chinese.
 */
export function bilingual(tag: string, { en, zh }: Text, attributes = nothing): Markup {
  return markup`<${tag} ${attributes} data-zh="${zh}">${en}</${tag}>`;
}

/** HTML that explains the notation used in the evidence and on the timeline. */
export const notationHelp = markup`Times are measured from the start of the run. A <b>process</b> is a test client; after a request with an unknown outcome, the client continues under a new process number. <code>c14-22</code> is the 22nd value that client 14 wrote.`;
