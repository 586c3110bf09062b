import { readFileSync } from 'node:fs';

/**
 * A module of a page, behind all that it imports, as one script, so that the page is one file; imports and exports
 * fall away. The modules import only each other, each in one line, and none of their names collide.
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
