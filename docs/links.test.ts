/** Checks that links point to existing files and headings, and that paths in inline code exist. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { mutants } from '../lab/support/mutants.ts';
import { parseLink } from '../lab/sim/playground/link.ts';
import { scenarios } from '../lab/sim/playground/scenarios/scenarios.ts';
import { anchorsIn, linksIn, pathsIn } from './testing/markdown.ts';

const docs = fileURLToPath(new URL('.', import.meta.url));
const inDocs = readdirSync(docs, { recursive: true, encoding: 'utf8' });
const atRoot = readdirSync(join(docs, '..')).map((file) => `../${file}`);
const pages = [...inDocs, ...atRoot].filter((file) => file.endsWith('.md'));

/** Returns whether the scenario or mutant in a playground link exists. */
function isValidPlaygroundLink(hash: string): boolean {
  const linked = parseLink(hash);
  if (linked === undefined) return false;
  if ('scenario' in linked) return scenarios.some(({ name }) => name === linked.scenario);
  return !('seed' in linked) || mutants.some(({ name }) => name === linked.mutant);
}

const isExternal = (target: string): boolean => /^[a-z]+:/.test(target);

describe.each(pages)('%s', (page) => {
  const links = linksIn(page).filter((target) => !isExternal(target));

  test('has no broken links', () => {
    const broken = links.filter((target) => {
      const [path = '', anchor] = target.split('#');
      const file = path === '' ? page : join(dirname(page), path);
      // The playground is generated, and its URL fragment names a scenario or a mutant.
      if (file === 'playground.html') return !isValidPlaygroundLink(`#${anchor ?? ''}`);
      if (!existsSync(join(docs, file))) return true;
      return anchor !== undefined && !anchorsIn(file).has(anchor);
    });
    expect(broken).toEqual([]);
  });

  test('mentions only files that exist', () => {
    expect(pathsIn(page).filter((path) => !existsSync(join(docs, '..', path)))).toEqual([]);
  });
});
