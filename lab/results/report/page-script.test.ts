import { compileFunction } from 'node:vm';
import { expect, test } from '@jest/globals';
import { pageScript, scriptNames } from './page-script.ts';

test.each(scriptNames)('the script %s is JavaScript that can be inlined', (name) => {
  const script = pageScript(name);
  expect(script).toContain('addEventListener');
  expect(script).not.toMatch(/<\/script|<!--/i);
  // A function can contain no import or export. It is async because a module may use top-level await.
  expect(() => compileFunction(`'use strict'; async () => {\n${script}\n}`)).not.toThrow();
});
