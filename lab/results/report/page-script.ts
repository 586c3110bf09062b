/** Reads the scripts and style sheets that are inlined into pages. */
import { readFileSync } from 'node:fs';
import { diagramCss } from '../diagram/colours.ts';

/**
 * Returns the CSS for a page with diagrams: the common styles, followed by the files at `paths` (relative to
 * `lab`).
 */
export function styleSheets(...paths: readonly string[]): string {
  const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
  return [diagramCss, ...['results/report/page/common.css', ...paths].map(read)].join('\n');
}

/**
 * Bundles a page's main module and its imports into one inline script, by concatenating them and removing the
 * `import` and `export` keywords. The modules may import only each other, every import must fit on one line,
 * and top-level names must be unique across the modules.
 */
export function joinedScript(main: URL): string {
  const joined = new Map<string, string>();
  const add = (module: URL): void => {
    if (joined.has(module.href)) return;
    const source = readFileSync(module, 'utf8');
    for (const [, path = ''] of source.matchAll(/^import .* from '(.*)';$/gm)) add(new URL(path, module));
    const own = source.replaceAll(/^import .*;\n/gm, '').replaceAll(/^export (?=const|function)/gm, '');
    joined.set(module.href, own);
  };
  add(main);
  return [...joined.values()].join('\n');
}
