/** Bundles the playground into one HTML file that works offline. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keyCss } from '../../../explain/diagram/key.ts';
import { htmlPage, inlineScripts, moduleScript } from '../../../results/report/html-page.ts';
import { styleSheets } from '../../../results/report/page-script.ts';
import { markup, type Markup } from '../../../support/escape.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { browserBuild } from '../runtime/bundle.ts';

const sources = join(labRoot, 'lab/teach/web/playground/page');
/** Written by `tools/build.mjs`. The package has neither the page's sources nor a bundler. */
export const packagedPage = join(labRoot, 'dist/teach/web/playground/playground.html');

/** Returns the page of the installed package, or builds it in a checkout. Writes no file. */
export async function loadPlaygroundPage(): Promise<string> {
  if (!import.meta.url.endsWith('.ts')) return readFile(packagedPage, 'utf8');
  try {
    return await playgroundPage();
  } catch (cause) {
    const advice = `To install its dependencies, run make playground in ${labRoot}.`;
    throw new LabError('environment', `cannot build the playground: ${messageOf(cause)}\n${advice}`, {
      cause,
    });
  }
}

/**
 * Returns the playground as a self-contained HTML page.
 * @param docs the relative URL from the playground to a documentation page, with `*` standing for the page's
 * path
 */
export async function playgroundPage(docs = '*.md'): Promise<string> {
  const css = styleSheets('results/report/page/panels.css', 'teach/web/playground/page/page.css') + keyCss;
  const script = await bundle('main.ts', { DOCS_URL: JSON.stringify(docs) });
  return htmlPage({ title: 'Playground', css, body: [script], allows: [inlineScripts] });
}

/** Returns a page with only a running cluster, which the site's home page shows in a frame. */
export async function demoPage(): Promise<string> {
  const css = styleSheets('teach/web/playground/page/demo/page.css');
  const body = [markup`<section id="demo" aria-label="Raft"></section>`, await bundle('demo/main.ts')];
  return htmlPage({ title: 'A running cluster', css, body, allows: [inlineScripts] });
}

async function bundle(entry: string, define: Record<string, string> = {}): Promise<Markup> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    ...browserBuild,
    entryPoints: [join(sources, entry)],
    define,
  });
  // Escape `</script`, which would close the script element even inside a string.
  const script = outputFiles.map(({ text }) => text.replaceAll('</script', '<\\/script')).join('');
  return moduleScript(script);
}
