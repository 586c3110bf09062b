import { readdir, readFile } from 'node:fs/promises';
import { compileFunction } from 'node:vm';
import { expect, test } from '@jest/globals';
import { pageScript } from './html.ts';

const directory = new URL('./page/', import.meta.url);

test('the page’s modules join into one script, without imports, exports or names declared twice', () => {
  expect(pageScript).not.toMatch(/^\s*(import|export)\b/m);
  // The wrapper is async because a module may use top-level await.
  const compiled = (script: string) => compileFunction(`'use strict'; async () => {\n${script}\n}`);
  expect(() => compiled(pageScript)).not.toThrow();
  expect(() => compiled(`${pageScript}\nconst gutter = 1;`)).toThrow(/'gutter'/);
});

test('the joined script contains every module of the page', async () => {
  const modules = (await readdir(directory)).filter((name) => name.endsWith('.mjs') && name !== 'viewer.mjs');
  expect(modules.length).toBeGreaterThan(5);
  for (const name of modules) {
    const source = await readFile(new URL(name, directory), 'utf8');
    const [line] = source.split('\n').filter((text) => /^(export )?(const|function) /.test(text));
    expect(pageScript).toContain(line?.replace('export ', ''));
  }
});
