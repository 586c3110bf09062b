/** Checks the lists of variables, pages and error messages in the docs against the repository. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { isCurrent, linksIn } from './testing/markdown.ts';

const home = join(import.meta.dirname, '../..');
const unique = (items: Iterable<string>): string[] => [...new Set(items)].toSorted();
const read = (file: string) => readFileSync(join(home, file), 'utf8');

/** The source files of the repository, without tests. */
const sources = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: home,
  encoding: 'utf8',
})
  .split('\n')
  .filter(
    (file) =>
      /(?:\.(?:ts|mjs|sh|yaml)|Makefile|raft-lab|\.ci\/run)$/.test(file) &&
      !/\.test\.ts$|^lab\/formats\/migrate\/testdata\/|^docs\/\.vitepress\//.test(file),
  )
  .map(read)
  .join('\n');

test('variables.md lists exactly the variables that the source code uses', () => {
  const names = (text: string) => unique(text.match(/\bRAFT_LAB_[A-Z_]+/g) ?? []);
  expect(names(read('docs/reference/variables.md'))).toEqual(names(sources));
});

test('the tables of contents, and so the sidebars, list every page', () => {
  const listed = [
    ...linksIn('README.md'),
    ...linksIn('reference/README.md').map((link) => join('reference', link)),
  ];
  const pages = globSync('**/*.md', { cwd: join(home, 'docs') }).filter(
    (page) => !/^(?:zh\/|adr\/|README|home)/.test(page),
  );
  expect(pages.filter((page) => !listed.includes(page))).toEqual([]);
});

test('the source code names only current pages and headings', () => {
  // Other paths are in the `docs` of another package.
  const named = unique(sources.match(/(?<=\bdocs\/)[\w/-]+\.md(?:#[\w-]+)?/g) ?? []).filter((link) =>
    link.includes('/'),
  );
  expect(named).toContain('reference/contract.md');
  expect(named.filter((link) => !isCurrent(link))).toEqual([]);
});

test('the messages quoted in troubleshooting.md occur in the source code', () => {
  /** Messages that come from the shell, make or the container engine, and not from the lab. */
  const others = /command not found|No such file|exec format error|bind source path/;
  const quoted = [...read('docs/reference/troubleshooting.md').matchAll(/^\| `([^`]+)` /gm)].map(
    ([, message = '']) => message,
  );
  expect(quoted.length).toBeGreaterThan(8);
  expect(quoted.filter((message) => !others.test(message) && !sources.includes(message))).toEqual([]);
});
