import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';

const header = `/**
 * Generated from page/main.ts by \`make golden\`. Do not edit. The script is stored as a string, because the checker
 * reads no files and runs without a build.
 */`;

test('page-script.ts is up to date; make golden regenerates it', async () => {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'page/main.ts')],
    bundle: true,
    write: false,
    minify: true,
    target: 'es2022',
  });
  const script = JSON.stringify(outputFiles.map(({ text }) => text).join(''));
  // The cast keeps the text out of the type declarations.
  const expected = `${header}\nexport const pageScript = ${script} as string;\n`;
  const file = join(import.meta.dirname, 'page-script.ts');
  if (process.env.GOLDEN === 'rewrite') writeFileSync(file, expected);
  expect(readFileSync(file, 'utf8')).toBe(expected);
});
