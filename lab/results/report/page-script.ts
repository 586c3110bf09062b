import { readFileSync } from 'node:fs';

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
