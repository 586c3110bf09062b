/** Tests the runner and its reports with stages that only return a result. */
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { concludeCheck, failedCheck, skippedCheck } from '../check/check-result.ts';
import { outcomeLines, passLines } from '../results/report/outcome-screen.ts';
import { renderFailure, screenLines } from '../results/report/render-failure.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { screenOf } from './findings.ts';
import { withReruns } from './last-failure.ts';
import {
  asRequired,
  inconclusiveStage,
  skippedStage,
  type Finding,
  type StageCheck,
  type StageResult,
} from './result.ts';
import { runStages, type VerifyOutcome } from './run-stages.ts';
import { verdictToJson } from './stage-json.ts';
import { toJunit } from './stage-junit.ts';
import { stageLine } from './stage-lines.ts';
import { writeCiReports } from './stage-reports.ts';
import { interrupted, type Stage } from './stage.ts';
import { commandNode } from './testdata/nodes.ts';
import { passScreen } from './verdict-screen.ts';

const having = (summary: string, ...checks: StageCheck[]): StageResult => ({
  checks,
  summary,
  evidence: undefined,
});
const passed = having('3 checks passed', concludeCheck('starts', { runs: 1 }));
const failure = failedCheck('recovers', 'liveness', 'no leader');
const noLeader = { headline: 'No leader.', links: [] };
const stuck = having('stuck', { ...failure, screen: noLeader });
const unsafe = having('unsafe', { ...failure, concern: 'safety' });
const skipped = skippedStage('skipped', 'feature', { reason: 'the node has no rpc', remedy: 'Add rpc.' });
const inconclusive = inconclusiveStage('api', 'overload', 'Too slow.');
const broken = inconclusiveStage('api', 'lab', 'No port is free.');

let out: string;
let interrupt: AbortController;
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-stages-'));
  interrupt = new AbortController();
});
afterEach(() => rm(out, { recursive: true }));

const run = (...groups: Stage[][]): Promise<VerifyOutcome> =>
  runStages(groups, { out, signal: interrupt.signal });
const returning = (result: StageResult, name = 'stage'): Stage => ({
  name,
  run: () => Promise.resolve(result),
});
const throwing = (error: Error): Stage => ({ name: 'throws', run: () => Promise.reject(error) });
/** Runs until it is stopped. */
const endless: Stage = {
  name: 'endless',
  async run({ signal }) {
    await once(signal, 'abort');
    throw interrupted('while waiting');
  },
};

test.each([
  ['a failure ends the command with its exit code', [passed, stuck, passed], [2, 2]],
  ['a skipped stage does not stop the later ones', [skipped, passed], [0, 2]],
  ['a skipped stage that the user asked for is no pass', [asRequired(skipped), passed], [3, 2]],
  ['stages that were all skipped are no pass', [skipped, skipped], [3, 2]],
  ['an inconclusive stage is no pass', [inconclusive, passed], [3, 2]],
  ['a failure outranks an earlier inconclusive stage', [inconclusive, stuck], [2, 2]],
  ['a failure of the lab outranks an earlier inconclusive stage', [inconclusive, broken], [4, 2]],
  ['a failure of the lab outranks a liveness failure', [broken, stuck], [4, 2]],
  ['a safety violation outranks a failure of the lab', [broken, unsafe], [1, 2]],
  ['a stage can block the later ones', [{ ...inconclusive, blocks: true }, stuck], [3, 1]],
])('%s', async (_name, results, expected) => {
  const { exitCode, stages } = await run(...results.map((result) => [returning(result)]));
  expect([exitCode, stages.length]).toEqual(expected);
});

test('the screen explains the exit code', async () => {
  expect((await run([returning(inconclusive)], [returning(broken)])).screen).toBe(screenOf(broken));
});

test('a failure stops the other stages of its group, which then have no result', async () => {
  const { exitCode, stages } = await run([endless, returning(stuck, 'stuck')], [returning(passed)]);
  expect([exitCode, stages.map(({ name }) => name)]).toEqual([2, ['stuck']]);
});

test('a failure is the last result, even if a later stage of its group had ended before', async () => {
  const slow: Stage = { name: 'slow', run: () => setImmediate(stuck) };
  expect((await run([slow, returning(skipped)])).stages.map(({ name }) => name)).toEqual(['slow']);
});

test('an error of the lab stops the stages with exit code 4, but a usage error is thrown', async () => {
  const error = new LabError('port', 'no port is free');
  const verdict = await run([endless, throwing(error)], [returning(passed)]);
  expect(verdict).toMatchObject({ exitCode: 4, screen: { verdict: 'error', headline: error.message } });
  await expect(run([endless, throwing(usage('no such program'))])).rejects.toMatchObject({ code: 'usage' });
});

test.each([
  ['is no pass', passed, 3],
  ['keeps a failure that it had found', stuck, 2],
])('an interrupted stage %s, also in the reports', async (_name, result, exitCode) => {
  const interrupting: Stage = {
    name: 'slow',
    run: () => Promise.resolve(result).finally(() => interrupt.abort()),
  };
  const verdict = await run([returning(passed)], [interrupting], [returning(passed)]);
  expect(verdict.exitCode).toBe(exitCode);
  await writeCiReports(out, './mine', verdict);
  expect(await readFile(join(out, 'junit.xml'), 'utf8')).toMatch(/<(?:error|failure) /);
  expect(await readFile(join(out, 'summary.md'), 'utf8')).toMatch(/^## (?:UNDECIDED|FAIL): \.\/mine/);
});

test('an interrupt shows the finished stages, what the others waited for, and the evidence', async () => {
  const waiting: Stage = {
    name: 'slow',
    run({ onProgress }) {
      onProgress?.('n4 joins');
      interrupt.abort();
      onProgress?.('stopping');
      return Promise.reject(interrupted('during run 7'));
    },
  };
  expect((await run([returning(passed, 'api')], [waiting])).screen).toMatchObject({
    facts: [
      ['api', expect.stringContaining('passed')],
      ['slow', expect.stringMatching(/run 7.*n4 joins/)],
    ],
    links: [['evidence', out]],
  });
});

async function printed(...results: StageResult[]): Promise<string> {
  const names = ['passed', 'skipped'];
  const verdict = await run(...results.map((result, at) => [returning(result, names[at])]));
  expect(verdict.exitCode).toBe(0);
  const lines = verdict.stages.map((stage) => stageLine({ ...stage, ms: 0 }));
  return [...lines, '', ...outcomeLines(passScreen(verdict), passLines), ''].join('\n');
}

test('a pass lists what was not tested', async () => {
  const skip = { reason: 'no snapshots', remedy: 'Add them.' };
  const skips = ['a', 'b', 'c', 'd'].flatMap((name) => skippedStage(name, 'feature', skip).checks);
  const text = await printed({ ...passed, checks: [...passed.checks, ...skips] }, skipped);
  expectGolden(text, new URL('testdata/stages-passed.golden.txt', import.meta.url));
});

test("a stage's caveat directly follows the headline of a pass", async () => {
  const caveat = 'No clock was stepped.';
  const text = await printed(passed, { ...skipped, caveat });
  const lines = text.split('\n');
  expect(lines[lines.findIndex((line) => line.startsWith('PASS')) + 1]).toContain(caveat);
});

test('a pass does not hide the failures that were expected', async () => {
  const expected = { ...failure, isExpected: true };
  const text = await printed({ ...passed, checks: [...passed.checks, expected, expected] });
  expectGolden(text, new URL('testdata/stages-expected.golden.txt', import.meta.url));
});

test('a run that failed is repeated first with its seed, until it passes', async () => {
  const call = async (cluster: StageResult, command = './mine') => {
    const calls: unknown[] = [];
    const groups = Object.entries({ api: passed, cluster }).map(([name, result]): Stage[] => [
      { name, run: (_, seed) => Promise.resolve(result).finally(() => calls.push([name, seed])) },
    ]);
    await runStages(await withReruns(commandNode(command), out, groups), { out, signal: interrupt.signal });
    return calls[0];
  };
  expect(await call({ ...stuck, seed: 7 })).toEqual(['api', undefined]);
  expect(await call(passed, './theirs')).toEqual(['api', undefined]);
  expect(await call(inconclusive)).toEqual(['cluster', 7]);
  expect(await call(passed)).toEqual(['cluster', 7]);
  expect(await call(passed)).toEqual(['api', undefined]);
});

test.each([
  ['passes', concludeCheck(failure.name, { runs: 1 }), true],
  ['is skipped', skippedCheck(failure.name, 'feature', { reason: 'local reads', remedy: '' }), false],
])('an earlier failure counts as fixed only if its check has run: it %s', async (_, check, isFixed) => {
  const call = async (result: StageResult): Promise<VerifyOutcome> =>
    runStages(await withReruns(commandNode('./mine'), out, [[returning(result, 'api')]]), {
      out,
      signal: interrupt.signal,
    });
  await call(stuck);
  const { stages } = await call(having('', ...passed.checks, check));
  expect(stages[0]?.summary.startsWith('fixed')).toBe(isFixed);
});

function finding(
  name: string,
  severity: Finding['severity'],
  symptom?: Finding['symptom'],
  line?: number,
): Finding {
  const location =
    line === undefined
      ? undefined
      : { file: 'raft.go', line, function: 'handle', action: 'n1 acted', excerpt: [{ line, text: 'act()' }] };
  const screen = { headline: `What ${name} saw`, location, replay: `replay ${name}`, links: [] };
  return { name, severity, consequence: 'What can happen.', symptom, location, screen };
}

const virtual = (name: string, ...findings: Finding[]): Stage[] => [
  { ...returning(having('unsafe', { ...failure, concern: 'safety', findings }), name), isVirtual: true },
];
const harmless = finding('harmless', 'harmless', 'committed-on-quorum', 1);
const cut = finding('cut', 'data', 'truncates-conflicts-only', 2);

test.each([
  [
    'a harmless bug hides no worse one of its rule',
    harmless,
    finding('new', 'data', 'committed-on-quorum', 3),
    ['new', 'harmless'],
  ],
  [
    'a harmless bug hides no failure without a line',
    harmless,
    finding('new', 'progress'),
    ['new', 'harmless'],
  ],
  ['an unrelated bug is listed', cut, finding('new', 'data', 'elected-by-quorum', 3), ['cut', 'new']],
  ['the same line is listed once', cut, finding('new', 'data', 'elected-by-quorum', 2), ['cut']],
  ['a panic at another line is listed', cut, finding('new', 'progress', 'crash', 3), ['cut', 'new']],
  [
    'a possible consequence is listed after its cause',
    finding('new', 'data', 'log-matching', 3),
    cut,
    ['cut', 'new'],
  ],
  ['the same rule at another line is listed', cut, finding('new', 'data', cut.symptom, 3), ['cut', 'new']],
  ['the same rule without a line is listed once', cut, finding('new', 'data', cut.symptom), ['cut']],
  ['a failure without a rule or a line is listed', cut, finding('new', 'progress'), ['cut', 'new']],
])('after a failure, the stages in virtual time still run: %s', async (_name, first, second, names) => {
  const { stages, findings } = await run(
    virtual('first', first),
    [returning(passed)],
    virtual('second', second),
  );
  expect(stages.map(({ name }) => name)).toEqual(['first', 'second']);
  expect(findings.map(({ name }) => name)).toEqual(names);
});

test('the worst bug is shown in full, and any number of others fit on its screen', async () => {
  const shown = async (others: number): Promise<string> => {
    const { screen } = await run(
      virtual(
        'first',
        ...Array.from({ length: others }, (_, at) =>
          finding('harmless', 'harmless', harmless.symptom, 10 + at),
        ),
      ),
      virtual('second', cut),
    );
    return renderFailure(screen ?? noLeader);
  };
  expectGolden(`${await shown(1)}\n`, new URL('testdata/stages-bugs.golden.txt', import.meta.url));
  for (const others of [7, 20, 60])
    expect((await shown(others)).split('\n').length).toBeLessThanOrEqual(screenLines);
  const crowded = await shown(60);
  expect(
    [...crowded.matchAll(/^ +finding \d/gm)].length + Number(/(\d+) more findings/.exec(crowded)?.[1]),
  ).toBe(60);
});

test('JSON and JUnit keep the released name of the stage search', async () => {
  const verdict = await run(virtual('search', cut));
  expect(JSON.parse(verdictToJson('', verdict))).toMatchObject({
    stages: [{ name: 'simulation' }],
    findings: [{ stage: 'simulation', replay: 'replay cut' }],
    failure: { links: [['replay', 'replay cut']] },
  });
  expect(toJunit(verdict)).toContain('classname="simulation"');
});

test('with --keep-going, the stages beside a failed one finish, but no further one starts', async () => {
  const groups = [[returning(stuck), returning(unsafe)], [returning(passed)]];
  const { exitCode, stages } = await runStages(groups, {
    out,
    signal: interrupt.signal,
    stopsAtFailure: false,
  });
  expect([exitCode, stages.length]).toEqual([1, 2]);
});
