/** Checks that links point to existing files and headings, and that paths in inline code exist. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { everyPage, isCurrent, linksIn, pathsIn } from './testing/markdown.ts';

const docs = fileURLToPath(new URL('..', import.meta.url));

const isExternal = (target: string): boolean => /^[a-z]+:/.test(target);

describe.each(everyPage())('%s', (page) => {
  const links = linksIn(page).filter((target) => !isExternal(target));

  test('has no broken links', () => {
    const broken = links.filter(
      (link) => !isCurrent(link.startsWith('#') ? page + link : join(dirname(page), link)),
    );
    expect(broken).toEqual([]);
  });

  test('mentions only files that exist', () => {
    expect(pathsIn(page).filter((path) => !existsSync(join(docs, '..', path)))).toEqual([]);
  });
});
