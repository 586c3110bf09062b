import { readFileSync } from 'node:fs';
import { diagramCss } from '../diagram/colours.ts';
import { paletteCss } from '../diagram/palette.ts';
import { escaped } from '../../support/escape.ts';
import type { Text } from '../story/text.ts';

/** The base styles of all pages. */
const baseCss = [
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

/**
 * Returns the CSS for a page with diagrams: the common styles, followed by the files at `paths` (relative to
 * `lab`).
 */
export function styleSheets(...paths: readonly string[]): string {
  const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  return [diagramCss, ...['results/report/page/common.css', ...paths].map(read)].join('\n');
}

const policies = {
  'no scripts': '',
  scripts: "; script-src 'unsafe-inline'",
  /** Also allows scripts to connect to the server that served the page. */
  'connected scripts': "; script-src 'unsafe-inline'; connect-src 'self'",
};
export type Scripts = keyof typeof policies;

/** Returns a self-contained HTML page. Its content security policy forbids loading external resources. */
export function htmlPage(
  title: string,
  css: string,
  body: readonly string[],
  scripts: Scripts = 'no scripts',
): string {
  const policy = `default-src 'none'; style-src 'unsafe-inline'${policies[scripts]}`;
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escaped(title)}</title>`,
    `<style>${paletteCss}\n${baseCss}\n${css}</style>`,
    '</head>',
    '<body>',
    ...body,
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

/**
 * Returns an element with English text. The page script swaps in the Chinese text if the browser prefers
 * Chinese.
 */
export function bilingual(tag: string, { en, zh }: Text, attributes = ''): string {
  return `<${tag} ${attributes} data-zh="${escaped(zh)}">${escaped(en)}</${tag}>`;
}

/** HTML that explains the notation used in the evidence and on the timeline. */
export const notationHelp =
  'Times are measured from the start of the run. A <b>process</b> is a test client; after a request with an unknown outcome, the client continues under a new process number. <code>c14-22</code> is the 22nd value that client 14 wrote.';
