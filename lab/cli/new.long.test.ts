/** From nothing to "begin here" in every language, and on to the solutions. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { begin, drill, home, run } from './testdata/new-project.ts';

const starters = readdirSync(join(home, 'examples/starters'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/** Elections take more than a minute. The other solutions have the shape of Python's; `make starters` tries them all. */
const isThorough = process.env.RAFT_LAB_STARTERS === 'all';
const partsOf = (language: string): readonly string[] =>
  isThorough || language === 'python' ? ['contract', 'election'] : ['contract'];

const compilers: Readonly<Record<string, string>> = {
  go: 'go',
  java: 'javac',
  python: 'python3',
  rust: 'cargo',
};
const missing = starters.filter(
  (language) => run(`command -v ${compilers[language] ?? 'true'}`).status !== 0,
);
if (missing.length > 0)
  process.stderr.write(`\nSKIPPED: no compiler is here for the starters in ${missing.join(' and ')}.\n\n`);

for (const language of starters) {
  (missing.includes(language) ? test.skip : test)(
    `a node in ${language} is told where to begin, and passes what is solved`,
    () => {
      const commands = begin(language);
      const patch = join(home, `examples/solved/${language}.patch`);
      expect(run(`cd my-${language} && git apply '${patch}'`)).toMatchObject({ status: 0, stderr: '' });
      for (const part of partsOf(language))
        expect(drill(`${commands} --part ${part}`)).toMatch(
          // Without root, the test cases with a power cut are skipped.
          new RegExp(`The part ${part} has passed|Nothing else in ${part} failed`),
        );
    },
  );
}
