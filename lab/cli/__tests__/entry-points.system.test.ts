/**
 * A node gets the same verdict through every entry point, and every printed replay command gives it again. The
 * commands run outside the nodes' folders, so one that lost its node would test the reference node, and pass.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, writeFile, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { writeReproducer } from '../../conformance/reproducer/reproducer.ts';
import { reproducerOfCase } from '../../conformance/shrink/shrink-run.ts';
import * as testkit from '../../testkit/index.ts';
import { describeRun } from '../../testkit/run-history.ts';
import { directory, folder, main } from '../testdata/command-line.ts';
import { sampled } from '../../support/testing/sampled.ts';
import { LabError } from '../../support/lab-error.ts';

const testCase = 'log-survives-restart';
const classFolder = join(directory, 'class');
const [plan, rubric, reproducer] = ['restart.yaml', 'rubric.yaml', 'reproducer.json'].map((name) =>
  join(directory, name),
) as [string, string, string];

const inFolder = 'test, in the folder of the node';
/** Without `ALL=1`, each node gets only its `usual` entry points. The others have tests of their own. */
const nodes = [
  {
    id: 'correct',
    verdict: 'passed',
    manifest: { reference: true },
    usual: ['replay'],
  },
  {
    id: 'faulty',
    verdict: 'failed',
    manifest: { mutant: 'forgets-log' },
    usual: ['test'],
  },
  {
    id: 'broken',
    verdict: 'failed',
    manifest: { command: 'python3 node.py' },
    quotes: 'node.py:2',
    usual: ['verify --stage', 'verify()'],
  },
];

beforeAll(async () => {
  await chmod(directory, 0o755);
  for (const { id, manifest } of nodes) {
    await mkdir(join(classFolder, id), { recursive: true });
    await writeFile(
      join(classFolder, id, 'raft-lab.json'),
      JSON.stringify({ name: `the ${id} node`, ...manifest }),
    );
  }
  await writeFile(join(classFolder, 'broken/node.py'), 'import sys\nprint(undefined_name)\n');
  const restart = { id: 'restart', afterMs: 1_000, forMs: 200, fault: { kind: 'kill', target: 'all' } };
  const workload = { name: 'registers', rate: 50, concurrency: 6, keys: 8 };
  await writeFile(
    plan,
    JSON.stringify({ nodes: ['n1', 'n2', 'n3'], durationMs: 2_000, workload, schedule: [restart] }),
  );
  const items = [{ name: 'log', points: 1, says: 'The log survives.', rules: [testCase] }];
  await writeFile(
    rubric,
    JSON.stringify({ version: 1, title: 'Log', parts: [{ name: 'disk', says: 'Persistence.', items }] }),
  );
  await writeReproducer(reproducer, reproducerOfCase(testCase, 'n1 lost its log', undefined));
});

interface Seen {
  readonly verdict: string;
  readonly output: string;
}

/** Runs a command line as a user would type it. */
async function shell(line: string, cwd: string): Promise<Seen> {
  const lab = `lab() { '${process.execPath}' --conditions=raft-lab:source '${main}' "$@"; }; npx() { shift; lab "$@"; }`;
  const child = spawn('sh', ['-c', `${lab}; ${line} 2>&1`], {
    cwd,
    env: { ...process.env, RAFT_LAB_COMMAND: 'lab' },
  });
  const [output] = await Promise.all([textOf(child.stdout), once(child, 'close')]);
  return {
    verdict: ['passed', 'failed', 'failed'][child.exitCode ?? -1] ?? `exit code ${child.exitCode}`,
    output,
  };
}

/** The testkit rejects with the verdict if the node does not start. */
async function called(call: Promise<{ readonly outcome: string; toString(): string }>): Promise<Seen> {
  try {
    const result = await call;
    return { verdict: result.outcome, output: String(result) };
  } catch (error) {
    if (!(error instanceof Error && /^FAIL /m.test(error.message))) throw error;
    return { verdict: 'failed', output: error.message };
  }
}

async function planned(settings: testkit.NodeSettings): Promise<Seen> {
  const run = await testkit.runPlan(plan, settings);
  const verdict = { pass: 'passed', fail: 'failed' }[run.verdict as string] ?? run.verdict;
  return { verdict, output: describeRun(run, run.verdict === 'pass' ? [] : run.judgement.properties) };
}

type EntryPoint = (node: string, cwd: string) => Promise<Seen>;
const command =
  (line: string): EntryPoint =>
  (node, cwd) =>
    shell(`lab ${line.replace('NODE', node)} --cluster process`, cwd);
const inTest =
  (call: (settings: testkit.NodeSettings) => Promise<Seen>): EntryPoint =>
  async (node, cwd) => {
    const seen = await call({ folder: node, cluster: 'process', out: join(cwd, 'store') });
    // The testkit may print paths relative to this process, but the replay runs in `cwd`.
    return { ...seen, output: seen.output.replaceAll(` ${relative('.', directory)}`, ` ${directory}`) };
  };

const entryPoints: Record<string, EntryPoint> = {
  verify: command('verify NODE'),
  'verify --stage': command('verify NODE --stage crash-points'),
  'verify --stage api': command('verify NODE --stage api'),
  'verify --only': command(`verify NODE --only ${testCase}`),
  test: command(`test NODE --plan ${plan} --no-shrink`),
  [inFolder]: async (node, cwd) => {
    const seen = await shell(`cd ${node} && lab test --plan ${plan} --no-shrink --out ${cwd}/store`, cwd);
    return { ...seen, output: seen.output.replace(/^( +replay +)/m, `$1cd ${node} && `) };
  },
  replay: (node, cwd) => shell(`cd ${node} && lab replay ${reproducer} --out ${cwd}/store`, cwd),
  'verify --rubric': command(`verify NODE --rubric ${rubric}`),
  'verify --part': command('verify NODE --part persistence'),
  'verify()': inTest((settings) => called(testkit.verify({ ...settings, stage: 'crash-points' }))),
  runConformanceTests: inTest((settings) =>
    called(testkit.runConformanceTests({ ...settings, only: testCase })),
  ),
  replayReproducer: inTest((settings) => called(testkit.replayReproducer(reproducer, settings))),
  runPlan: inTest(planned),
  runScenario: inTest((settings) => called(testkit.runScenario(testkit.scenarios.restartAll, settings))),
};

describe.each(nodes)('the $id node has $verdict', ({ id, verdict, quotes, usual }) => {
  test.each(sampled(Object.entries(entryPoints), ([name]) => usual.includes(name)))(
    '%s',
    async (_name, entryPoint) => {
      const cwd = await folder();
      const seen = await entryPoint(join(classFolder, id), cwd);
      expect(seen).toMatchObject({ verdict, output: expect.stringContaining(`the ${id} node`) });
      if (verdict === 'passed') return;
      expect(seen.output).toMatch(/^ +report +\S/m);
      if (quotes !== undefined) expect(seen.output).toContain(quotes);
      const [, replay = 'false'] = /^ +replay +(.*)$/m.exec(seen.output) ?? [];
      // A script chooses its operations while it runs, so only the test itself can repeat it.
      if (entryPoint === entryPoints.runScenario && replay === 'false') return;
      const again = await shell(
        /lab replay \S*-(?:cmd|forgets-log)\/\S+$/.test(replay) ? `${replay} --no-shrink` : replay,
        cwd,
      );
      expect(again).toMatchObject({ verdict, output: expect.stringContaining(`the ${id} node`) });
    },
  );
});

test('grade gives the points to the correct node only, and keeps the output of the others', async () => {
  const cwd = await folder();
  await shell(`lab grade ${classFolder} --rubric ${rubric} --cluster process --out grades`, cwd);
  const earned = async (id: string): Promise<unknown> =>
    (
      JSON.parse(await readFile(join(cwd, 'grades/submissions', id, 'results.json'), 'utf8')) as {
        score: unknown;
      }
    ).score;
  expect(await Promise.all(nodes.map(({ id }) => earned(id)))).toEqual([1, 0, 0]);
  const feedback = await readFile(join(cwd, 'grades/submissions/faulty/autolab.txt'), 'utf8');
  expect(await shell(/replay: (.*)/.exec(feedback)?.[1] ?? '', cwd)).toMatchObject({
    verdict: 'failed',
    output: expect.stringContaining(testCase),
  });
  expect(await readFile(join(cwd, 'grades/submissions/broken/api/nodes/n1.log'), 'utf8')).toContain(
    'NameError',
  );
  expect(await readFile(join(cwd, `grades/submissions/faulty/rules/nodes/${testCase}.log`), 'utf8')).not.toBe(
    '',
  );
});

test('a program that does not exist is a usage error, and no verdict', async () => {
  const cwd = await folder();
  for (const line of [
    'verify',
    'verify --stage api',
    `verify --only ${testCase}`,
    `test --plan ${plan}`,
    `replay ${reproducer}`,
  ])
    expect([line, (await shell(`lab ${line} --cmd ./no-such-node`, cwd)).verdict]).toEqual([
      line,
      'exit code 64',
    ]);
  const settings = { command: './no-such-node', out: join(cwd, 'store') };
  const calls = [
    () => testkit.verify(settings),
    () => testkit.runPlan(plan, settings),
    () => testkit.runScenario(testkit.scenarios.restartAll, settings),
    () => testkit.runConformanceTests({ ...settings, only: testCase }),
  ];
  for (const call of calls) await expect(call()).rejects.toThrow(LabError);
});
