import { paletteCss } from '../diagram/palette.ts';
import { markup, nothing, stacked, trusted, type Markup } from '../../support/escape.ts';
import type { Text } from '../story/text.ts';

/** The base styles of all pages. */
export const baseCss = [
  '*{box-sizing:border-box}',
  'body{margin:0;background:var(--background);color:var(--text);font:15px/1.5 ui-sans-serif,system-ui,"Segoe UI",Roboto,"DejaVu Sans","Noto Sans CJK SC",sans-serif}',
  'button,select,input[type=search]{max-width:100%;padding:4px 11px;border:1px solid var(--line);border-radius:7px;background:var(--background);color:var(--text);font:inherit;font-size:13px;cursor:pointer}',
  'input[type=search]{border-color:var(--soft);cursor:auto}',
  'button:hover,select:hover{border-color:var(--accent)}',
  ':focus-visible{outline:2px solid var(--accent);outline-offset:1px}',
  'header{border-bottom:1px solid var(--line);background:var(--surface)}',
  'header h1{margin:0}',
  'code,pre,.mono{font-family:ui-monospace,SFMono-Regular,Menlo,"DejaVu Sans Mono",monospace}',
  'summary{cursor:pointer}',
  'a{color:var(--accent)}',
  '.soft{color:var(--soft)}',
  // Each verdict has a CSS class, which sets the element's accent colour and background tint.
  '.pass{--colour:var(--pass);--tint:var(--pass-soft)}',
  '.fail{--colour:var(--failed);--tint:var(--failed-soft)}',
  '.undecided{--colour:var(--undecided);--tint:var(--undecided-soft)}',
  '.error{--colour:var(--error);--tint:var(--error-soft)}',
].join('\n');

const policies = {
  'no scripts': nothing,
  scripts: markup`; script-src 'unsafe-inline'`,
  /** Also allows scripts to connect to the server that served the page. */
  'connected scripts': markup`; script-src 'unsafe-inline'; connect-src 'self'`,
};
export type Scripts = keyof typeof policies;

/** Returns a self-contained HTML page. Its content security policy forbids loading external resources. */
export function htmlPage(
  title: string,
  css: string,
  body: readonly Markup[],
  scripts: Scripts = 'no scripts',
): string {
  const policy = markup`default-src 'none'; style-src 'unsafe-inline'${policies[scripts]}`;
  return stacked([
    markup`<!doctype html>`,
    markup`<html lang="en">`,
    markup`<head>`,
    markup`<meta charset="utf-8">`,
    markup`<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    markup`<meta name="viewport" content="width=device-width, initial-scale=1">`,
    markup`<title>${title}</title>`,
    markup`<style>${trusted([paletteCss, baseCss, css].join('\n'))}</style>`,
    markup`</head>`,
    markup`<body>`,
    ...body,
    markup`</body>`,
    markup`</html>`,
    nothing,
  ]).text;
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
