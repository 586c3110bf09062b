/** Every script that runs in a page must be visible to the type checker. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect, test } from '@jest/globals';
import ts from 'typescript';
import { readScripts } from './test/affected.ts';

const domUse =
  /\bdocument\.(?:body|documentElement|querySelector|getElement|createElement|addEventListener)|\bwindow\.[a-z]/;
/** Tests and benchmarks send expressions to a browser, and the examples are users' code. */
const notShipped = /\.test\.ts$|\/test(?:data|ing)\/|^(?:bench|examples|docs\/pictures)\//;
const pageScripts = [...readScripts()].filter(
  ([file, text]) => !notShipped.test(file) && (/\/(?:page|worker)\//.test(file) || domUse.test(text)),
);

function filesOf(project: string): string[] {
  const config: unknown = ts.readConfigFile(project, (file) => ts.sys.readFile(file)).config;
  return ts.parseJsonConfigFileContent(config, ts.sys, '.').fileNames.map((file) => relative('.', file));
}

function hasScriptText(node: ts.Node): boolean {
  const isString = ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node);
  return isString ? domUse.test(node.text) : (ts.forEachChild(node, hasScriptText) ?? false);
}

test('every page script is in a project that make check-types checks', () => {
  const recipe = /^check-types:.*\n(?:\t.*\n)+/m.exec(readFileSync('Makefile', 'utf8'))?.[0] ?? '';
  const checked = new Set(recipe.match(/(?<=-p )\S+/g)?.flatMap(filesOf));
  const files = pageScripts.map(([file]) => file);
  expect(files).toContain('lab/teach/web/tutorial/page/main.ts');
  expect(files.filter((file) => !checked.has(file))).toEqual([]);
});

test('no page script is written in a string', () => {
  const found = pageScripts.filter(([file, text]) =>
    hasScriptText(ts.createSourceFile(file, text, ts.ScriptTarget.Latest)),
  );
  expect(found.map(([file]) => file).toSorted()).toEqual([
    // Generated from checked sources.
    'checker/visualize/page-script.ts',
    // Three statements.
    'docs/.vitepress/any-prefix.ts',
  ]);
});
