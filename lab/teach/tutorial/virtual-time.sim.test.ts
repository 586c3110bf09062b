/** Runs the Python and TypeScript starters in virtual time, with errors that are not about Raft. */
import { writeFile } from 'node:fs/promises';
import { describe, expect, test } from '@jest/globals';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import { simulateProgram } from '../sim/program/simulate-program.ts';
import { guestPlanLimits } from '../sim/simulator/guest-simulator.ts';
import { buildGuest, edited, writeSolution } from './testing/solution.ts';
import { sampled } from '../../support/testing/sampled.ts';

interface Shown {
  readonly exitCode: number;
  readonly findings: readonly unknown[];
  readonly failure?: {
    readonly verdict?: string;
    readonly headline: string;
    readonly location?: { readonly line: number };
  };
}

const languages = {
  python: {
    before: '        self.current_term += 1\n',
    loop: '        while True: print("again")\n',
    wait: '        input()\n',
    sleep: '        import time; time.sleep(0.01)\n',
    random: '        self.current_term += open("/dev/urandom", "rb").read(1)[0]\n',
    print: '        print("{\\"effects\\": 1", end="")\n',
    mark: '        print("\\x1e{")\n',
    exit: '        raise KeyError("term")\n',
  },
  typescript: {
    before: '    this.currentTerm += 1;\n',
    loop: '    for (;;);\n',
    wait: "    process.getBuiltinModule('node:fs').readFileSync(0);\n",
    sleep: '    setTimeout(() => undefined, 10);\n',
    random: '    this.currentTerm += Math.floor(process.uptime() * 1e6) % 1000;\n',
    print: '    process.stdout.write(\'{"effects": 1\');\n',
    mark: "    console.log('\\x1e{');\n",
    exit: "    throw new RangeError('term');\n",
  },
};

/** @param rowsMax limits the bugs of each kind that are tried in a language */

describe.each(Object.entries(languages))('in %s', (language, lines) => {
  /** Adds a line to the start of an election. */
  async function verifyWith(mistake: keyof typeof lines): Promise<Shown & { readonly line: number }> {
    const cwd = await folder();
    const { file, source } = await writeSolution(language, cwd, '1.3');
    await writeFile(file, edited(source, lines.before, lines[mistake] + lines.before));
    const { stdout } = await raftLab(['verify', '--step', '1.2', '--json'], cwd);
    const line = source.slice(0, source.indexOf(lines.before)).split('\n').length;
    return { ...(JSON.parse(stdout) as Shown), line };
  }

  const named = [
    ['loop', /did not return/],
    ['random', /not deterministic/],
    ['sleep', /sleep|setTimeout/],
  ] as const;
  test.each(sampled(named))('%s is no violation, and has its line', async (mistake, headline) => {
    const { line, ...shown } = await verifyWith(mistake);
    const failure = {
      verdict: 'unfinished',
      headline: expect.stringMatching(headline),
      location: { line },
    };
    expect(shown).toMatchObject({ exitCode: 3, findings: [], failure });
  });

  const others = [
    ['print', { exitCode: 0 }],
    ['wait', { exitCode: 3, failure: { headline: expect.stringMatching(/did not return/) } }],
    ['mark', { exitCode: 3, failure: { headline: expect.stringMatching(/U\+001E/) } }],
    ['exit', { failure: { headline: expect.stringMatching(/Error: '?term/) } }],
  ] as const;
  test.each(sampled(others))('%s ends as expected', async (mistake, expected) => {
    expect(await verifyWith(mistake)).toMatchObject(expected);
  });

  test('a seed repeats exactly in new processes, also with tracing', async () => {
    const cwd = await folder();
    await writeSolution(language, cwd);
    const run = async (recordsStacks: boolean) => {
      const { program } = await buildGuest(cwd);
      const { digest, judgement } = await simulateProgram(program, {
        plan: searchPlan(guestPlanLimits, 1, { durationMs: 2_000 }),
        recordsStacks,
      });
      return { digest, verdict: judgement.verdict };
    };
    expect(await run(true)).toEqual({ ...(await run(false)), verdict: 'pass' });
  });
});

test('verify passes the end of lab 1 for a node in the middle of lab 2', async () => {
  const cwd = await folder();
  await writeSolution('python', cwd, '2.1');
  const { stdout } = await raftLab(['verify', '--step', '1.4', '--json'], cwd);
  expect(JSON.parse(stdout)).toMatchObject({ exitCode: 0 });
});
