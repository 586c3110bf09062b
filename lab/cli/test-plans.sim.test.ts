/** Several scenario files in one command. Their runs are simulated. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { scenarioPlan } from '../formats/plan/scenario/scenario-file.ts';
import { changedNode } from '../sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../sim/sim-plan.ts';
import { simulateReference } from '../sim/sim-run.ts';
import { checkRun } from '../stages/check-run.ts';
import { separateFolder, testPlans } from './test-plans.ts';
import { directory, folder, raftLab } from './testdata/command-line.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, isDefaultRun: true });
const texts: Readonly<Record<string, string>> = {
  'forgetful.scenario': 'nodes 3\nwrite x\nkill all\nrestart\nread x',
  'unreachable.scenario': 'nodes 3\nkill n1\nwait n1 leads within 1s',
  'harmless.scenario': 'nodes 3\npause leader\nwrite x',
};
const plans = Object.entries(texts).map(([file, text]) => ({
  file,
  plan: scenarioPlan(text, file, setup.plan),
}));

/** Returns each test's name, with the element inside it if it did not pass. */
function testsIn(folderOfReport: string): string[] {
  const xml = readFileSync(join(folderOfReport, 'junit.xml'), 'utf8');
  return [...xml.matchAll(/<testcase [^>]*?\bname="([^"]+)"[^>]*?(?:\/>|>\s*<(\w+))/g)].map(
    ([, name, element]) => [name, element ?? 'passed'].join(' '),
  );
}

function verdictOfPage(out: string): string | undefined {
  return /<title>(\w+)/.exec(readFileSync(join(out, 'verify.html'), 'utf8'))?.[1];
}

async function runAll(files: typeof plans, isInterrupted = false) {
  const [out, runs, lines] = [await folder(), [] as string[], [] as string[]];
  const interrupt = new AbortController();
  const exitCode = await testPlans(files, {
    node: 'a node',
    out,
    signal: interrupt.signal,
    logLine: (line) => void lines.push(...line.split('\n')),
    async run({ plan }) {
      const { history, messages } = await simulateReference(changedNode({ mutant: 'forgets-log' }), {
        ...setup,
        plan,
      });
      const info = { runId: 'run', cluster: 'sim', node: 'a node', command: 'raft-lab' } as const;
      runs.push(await folder());
      if (isInterrupted && runs.length === 2) interrupt.abort();
      const place = { directory: runs.at(-1) ?? '', durationsMs: { start: 0, run: 0 } };
      return checkRun({ plan, history, messages }, { ...info, ...place });
    },
  });
  const words = lines.slice(-files.length).map((line) => line.split(' ')[0]);
  return {
    exitCode,
    words,
    page: verdictOfPage(out),
    tests: testsIn(out),
    ofRuns: runs.map((run) => testsIn(run).at(-1)),
  };
}

test('every file runs and is one test, also after a failure, and the worst result decides', async () => {
  expect(await runAll(plans)).toEqual({
    exitCode: 1,
    page: 'fail',
    words: ['FAIL', 'UNDECIDED', 'PASS'],
    tests: ['forgetful.scenario failure', 'unreachable.scenario error', 'harmless.scenario passed'],
    ofRuns: ['scenario/forgetful failure', 'scenario/unreachable error', 'scenario/harmless passed'],
  });
});

test('the files after an interrupt have not passed', async () => {
  expect(await runAll(plans.toReversed(), true)).toMatchObject({
    exitCode: 3,
    page: 'undecided',
    tests: ['harmless.scenario passed', 'unreachable.scenario error', 'forgetful.scenario error'],
  });
});

test('the overall reports cover all files with separate clocks, and not the last one', async () => {
  const cwd = await folder();
  const secondVote = 'run n2 with n3 until campaigns\nrun n2 with n3 for 1 round-trip, hold requests';
  writeFileSync(
    join(cwd, 'a.scenario'),
    `clocks separate\n${secondVote}\nelect n1 with n3\nrestart n3\nrelease`,
  );
  writeFileSync(join(cwd, 'b.scenario'), 'clocks separate\nelect n1');
  await raftLab(['test', '--mutant', 'forgets-vote', '--plan', 'a.scenario', 'b.scenario'], cwd);
  const out = join(cwd, 'store');
  expect([verdictOfPage(out), ...testsIn(out)]).toEqual(['fail', 'a.scenario failure', 'b.scenario passed']);
});

test("the node's folder may follow the files", () => {
  expect(separateFolder(['a.scenario', 'b.yaml', directory], undefined)).toEqual({
    files: ['a.scenario', 'b.yaml'],
    folder: directory,
  });
  expect(() => separateFolder(['a.scenario', directory], 'other')).toThrow(
    expect.objectContaining({ code: 'usage' }),
  );
});
