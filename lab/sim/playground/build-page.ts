/** The playground as one file that needs no network. */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { keyCss } from '../../results/diagram/key.ts';
import { htmlPage, styleSheets } from '../../results/report/html-page.ts';

/** @param docs the address of a page of the documentation, as seen from this one: a star stands for its path */
export async function playgroundPage(docs = '*.md'): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('page/main.mjs', import.meta.url))],
    bundle: true,
    write: false,
    minify: true,
    charset: 'utf8',
    legalComments: 'none',
    platform: 'browser',
    alias: { 'node:events': fileURLToPath(new URL('page/node-events.mjs', import.meta.url)) },
    define: { 'import.meta.docs': JSON.stringify(docs) },
    conditions: ['raft-lab:source'],
    format: 'esm',
    target: 'es2022',
    logLevel: 'silent',
  });
  const css = styleSheets('results/report/page/panels.css', 'sim/playground/page/page.css') + keyCss;
  // A script element ends at the first `</script`, also inside a string.
  const script = outputFiles.map(({ text }) => text.replaceAll('</script', '<\\/script')).join('');
  return htmlPage('Raft playground', css, [`<script type="module">${script}</script>`], 'scripts');
}
