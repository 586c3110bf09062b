/** Golden files for the wording of messages. `GOLDEN=rewrite` regenerates them; review the diff afterwards. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect } from '@jest/globals';

/** Returns matchers for the golden file `testdata/NAME.golden.txt`, which has one section per message. */
export function goldenFile(directory: string, name: string) {
  const file = join(directory, 'testdata', `${name}.golden.txt`);
  const isRewrite = process.env.GOLDEN === 'rewrite';
  const stored = isRewrite ? [] : readFileSync(file, 'utf8').split(/^(?=## )/m);
  const sections: string[] = [];
  afterAll(() => {
    if (!isRewrite) return;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, sections.join(''));
  });

  /** Compares the message with the golden file. A test's nth message must equal that test's nth section. */
  function expectGolden(message: string | undefined): void {
    const heading = `## ${expect.getState().currentTestName?.replaceAll(/\s+/g, ' ').trim()}\n`;
    const isOfTest = (section: string) => section.startsWith(heading);
    const section = `${heading}${message?.trimEnd()}\n`;
    if (!isRewrite) expect(section).toBe(stored.filter(isOfTest)[sections.filter(isOfTest).length]);
    sections.push(section);
  }

  /**
   * Expects `action` to throw an error with this `code` (or this class name, if it has no code). The message
   * must match each of `details` and the golden file.
   */
  function expectError(action: () => unknown, code: string, ...details: readonly (string | RegExp)[]): void {
    let thrown: (Error & { readonly code?: string }) | undefined;
    try {
      action();
    } catch (error) {
      thrown = error as Error;
    }
    expect(thrown?.code ?? thrown?.name).toBe(code);
    for (const detail of details) expect(thrown?.message).toMatch(detail);
    expectGolden(thrown?.message);
  }

  return { expectGolden, expectError };
}
