/** Bundles the playground into one HTML file that works offline. */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { keyCss } from '../../results/diagram/key.ts';
import { htmlPage, moduleScript, styleSheets } from '../../results/report/html-page.ts';

/**
 * Returns the playground as a self-contained HTML page.
 * @param docs the relative URL from the playground to a documentation page, with `*` standing for the page's
 * path
 */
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
  // Escape `</script`, which would close the script element even inside a string.
  const script = outputFiles.map(({ text }) => text.replaceAll('</script', '<\\/script')).join('');
  return htmlPage('Raft playground', css, [moduleScript(script)], 'scripts');
}
