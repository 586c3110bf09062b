/**
 * For every language: creates a starter project, runs `raft-lab drill` on it, applies the solution patch, and
 * runs the drill again.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { startProject, drill, home, run } from './testdata/new-project.ts';

const starters = readdirSync(join(home, 'examples/starters'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/**
 * Whether the rubric's election part runs for every language, as with `make starters`. By default it runs
 * only for Python, because it takes over a minute.
 */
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
  process.stderr.write(
    `\nSKIPPED: no compiler is installed for the starters in ${missing.join(' and ')}.\n\n`,
  );

for (const language of starters) {
  (missing.includes(language) ? test.skip : test)(
    `the starter in ${language} gets its first task, and its solution passes`,
    async () => {
      const commands = await startProject(language);
      const patch = join(home, `examples/solved/${language}.patch`);
      expect(run(`cd my-${language} && git apply '${patch}'`)).toMatchObject({ status: 0, stderr: '' });
      for (const part of partsOf(language)) {
        const { status, stdout } = await drill(`${commands} --part ${part}`);
        expect(stdout).toMatch(/ ok$/m);
        // Without root, the test cases with a power cut are skipped, which gives exit code 3.
        expect(stdout).not.toContain('Begin here');
        expect(status).toBe(/^Not tested: /m.test(stdout) ? 3 : 0);
      }
    },
  );
}
