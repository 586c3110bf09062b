/** Links between the pages lead to a file that exists and to a heading that is there; so do paths in code. */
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

/** Whether the playground has the scene or the mutant of a link. */
function isOpened(hash: string): boolean {
  const linked = parseLink(hash);
  if (linked === undefined) return false;
  if ('scenario' in linked) return scenarios.some(({ name }) => name === linked.scenario);
  return !('seed' in linked) || mutants.some(({ name }) => name === linked.mutant);
}

const isElsewhere = (target: string): boolean => /^[a-z]+:/.test(target);

describe.each(pages)('%s', (page) => {
  const links = linksIn(page).filter((target) => !isElsewhere(target));

  test('its links lead somewhere', () => {
    const broken = links.filter((target) => {
      const [path = '', anchor] = target.split('#');
      const file = path === '' ? page : join(dirname(page), path);
      // It is built later, and the part after `#` names a scene or a mutant.
      if (file === 'playground.html') return !isOpened(`#${anchor ?? ''}`);
      if (!existsSync(join(docs, file))) return true;
      return anchor !== undefined && !anchorsIn(file).has(anchor);
    });
    expect(broken).toEqual([]);
  });

  test('the files that it names are there', () => {
    expect(pathsIn(page).filter((path) => !existsSync(join(docs, '..', path)))).toEqual([]);
  });
});
