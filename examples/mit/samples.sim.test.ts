/**
 * Runs conformance test cases on the changes of `samples.ts`, in virtual time.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { allCases } from '../../lab/conformance/cases/all-cases.ts';
import { findingsOf } from '../../lab/conformance/fixture/findings.ts';
import { withTranscript, type CaseResult } from '../../lab/conformance/fixture/case-result.ts';
import { noTranscript } from '../../lab/conformance/harness/transcript-line.ts';
import { unsupportedDesign } from '../../lab/formats/history/limits.ts';
import { searchPlan } from '../../lab/formats/plan/generate/plan-shape.ts';
import { labelOf } from '../../lab/stages/checks/reported-check.ts';
import { gradedCases } from '../../lab/teach/grade/testdata/graded-cases.ts';
import type { BuiltNode } from '../../lab/hosts/choose-cluster.ts';
import { buildCourseWasm } from '../../lab/teach/raftgo/build-wasm.ts';
import { describeWithWasm } from '../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { locateCaseFailure } from '../../lab/teach/sim/simulator/locate-case.ts';
import { programCases } from '../../lab/teach/sim/simulator/program-cases.ts';
import { loadGoProgram, type GoProgram } from '../../lab/teach/sim/go/go-program.ts';
import { simulateProgram } from '../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits, goSimulator } from '../../lab/teach/sim/simulator/go-simulator.ts';
import { SuiteWork } from '../../lab/teach/sim/simulator/suite-work.ts';
import { samples } from './samples.ts';
import { writeSolution } from './write-solution.ts';
import { testbedOf } from '../../lab/stages/testbed/testbed-of.ts';
import { localHost } from '../../lab/sim/stages/local-host.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

describeWithWasm()('a solution', () => {
  let bytes: Uint8Array;
  let built: GoProgram;
  beforeAll(async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-samples-'));
    bytes = await buildCourseWasm(await writeSolution(folder.path, { patches: samples }));
    built = loadGoProgram(bytes);
  });
  const programWith = (names: string): GoProgram => ({ ...built, env: { SAMPLES: names } });

  async function resultOf(
    names: string,
    caseName: string,
    locate?: typeof locateCaseFailure,
  ): Promise<CaseResult> {
    const cases = allCases.filter(({ name }) => name === caseName);
    const [result] = await Promise.all(
      cases.map(programCases(programWith(names), new AbortController().signal, locate)),
    );
    if (result !== undefined) return withTranscript(result, noTranscript);
    throw new Error(`${caseName} has no result`);
  }

  test.each(
    sampled([
      ['polls-busily', 'one-vote'],
      ['slow-to-n2', 'followers-learned-anew'],
      ['slow-to-n2', 'hopeless-candidate-keeps-nobody-quiet'],
      ['short-timeouts', 'own-vote-remembered-under-a-leader'],
      ['erases-snapshot persister-ignores-nil', 'snapshot-survives-restart'],
      ['broadcasts-snapshots', 'other-history-discarded'],
    ]),
  )('with %s passes %s', async (names, caseName) => {
    expect(labelOf(await resultOf(names, caseName))).toBe('passed');
  });

  test.each(
    sampled([
      ['keeps-match-index slow-to-n2', 'followers-learned-anew', { rule: 'committed-on-quorum' }],
      ['counts-old-votes long-timeouts', 'old-votes-elect-nobody', { rule: 'elected-by-quorum' }],
      ['counts-old-replies long-timeouts', 'old-acknowledgements-not-counted', {}],
      ['matches-whole-log fast-to-n2', 'acknowledgement-covers-its-append', {}],
      ['silent-when-reelected', 'followers-learned-anew', { rule: 'leader-serves' }],
      ['silent-when-reelected', 'follower-of-later-term-brought-back', { rule: 'leader-serves' }],
      ['loses-snapshot-term', 'snapshot-brings-state', {}],
      ['leader-clears-vote', 'leader-keeps-its-vote', { rule: 'one-vote-a-term' }],
      ['keeps-conflicts', 'other-history-discarded', { seen: expect.stringMatching(/\d+–\d+/) }],
      ['erases-snapshot', 'snapshot-survives-restart', { seen: expect.stringContaining('Persister') }],
      ['no-snapshot-flag', 'snapshot-brings-state', { seen: expect.stringContaining('SnapshotValid') }],
      ['no-snapshot-index', 'snapshot-brings-state', { seen: expect.stringContaining('SnapshotIndex') }],
      ['no-snapshot-data', 'snapshot-brings-state', { seen: expect.stringContaining('SnapshotValid') }],
    ]),
  )('with %s fails %s', async (names, caseName, details) => {
    const result = await resultOf(names, caseName);
    expect(result).toMatchObject({ outcome: 'failed', ...details });
  });

  test.each(sampled(['no-snapshot-flag', 'no-snapshot-index', 'no-snapshot-data']))(
    'with %s gets the line of its send',
    async (name) => {
      expect(await resultOf(name, 'snapshot-brings-state', locateCaseFailure)).toMatchObject({
        location: { function: 'applier' },
      });
    },
  );

  test.each(
    sampled([
      ['resets-timer', 'hopeless-candidate-keeps-nobody-quiet'],
      ['commits-to-log-end', 'commits-known-entries-only'],
    ]),
  )('with %s gets a hint from %s', async (names, caseName) => {
    expect(labelOf(await resultOf(names, caseName))).toBe('advice');
  });

  test.each(
    sampled([
      ['sends-when-deposed', 'works-after-lost-leadership', 'harmless', 'replicate'],
      ['repairs-on-write', 'follower-led-back', 'harmless', 'replicate'],
      ['never-repairs', 'follower-led-back', 'progress', 'replicate'],
      ['loser-clears-vote', 'own-vote-remembered-under-a-leader', 'harmless', 'AppendEntries'],
      ['heartbeat-clears-vote', 'own-vote-remembered-under-a-leader', 'data', 'AppendEntries'],
    ]),
  )('with %s has a finding in %s of severity %s, in %s', async (names, caseName, severity, name) => {
    const result = await resultOf(names, caseName, locateCaseFailure);
    expect(findingsOf([result], 'course')).toMatchObject([{ severity, location: { function: name } }]);
  });

  test.each(sampled(['guesses-own-term', 'guesses-no-term']))(
    'with %s is mapped like one that does not guess',
    async (sample) => {
      expect(JSON.parse(loadGoProgram(bytes, { SAMPLES: sample }).traits)).toEqual(JSON.parse(built.traits));
      expect(labelOf(await resultOf(sample, 'log-survives-restart'))).toBe('passed');
    },
  );

  test('whose Start returns wrong indexes exits, which explains why no snapshot was recorded', async () => {
    expect(await resultOf('relative-start-index', 'snapshot-brings-state')).toMatchObject({
      outcome: 'inconclusive',
      seen: expect.stringMatching(/\bStart\b/),
    });
  });

  test('whose followers reject appends below their snapshots is shown the rejected request', async () => {
    const program = programWith('rejects-below-snapshot probes-from-snapshot leader-keeps-log');
    const runSeed = (seed: number) =>
      simulateProgram(program, { plan: searchPlan(coursePlanLimits, seed, { nodes: 3, durationMs: 6_000 }) });
    let run = await runSeed(1);
    for (let seed = 2; seed <= 30 && run.judgement.verdict !== 'fail'; seed += 1) run = await runSeed(seed);
    const { exitCode, properties } = run.judgement;
    expect(exitCode).toBe(2);
    for (const { evidence } of properties.filter(({ outcome }) => outcome === 'failed'))
      expect(evidence[0]?.details?.join()).toMatch(/AppendEntries.*prevLogIndex.*snapshot/);
  });

  const plan = searchPlan(coursePlanLimits, 1, { durationMs: 3_000 });

  /** Returns the place of a sample's statement. */
  function lineOf(sample: string): { file: string; line: number } {
    const { path = '', text = '' } = built.sources.find((file) => file.text.includes(`"${sample}"`)) ?? {};
    return { file: path, line: 1 + text.split('\n').findIndex((line) => line.includes(`"${sample}"`)) };
  }

  test.each(sampled(['spins-in-start', 'computes-in-start', 'recurses-in-start', 'locks-twice']))(
    'that hangs with %s fails a test case and a run, with its line',
    async (sample) => {
      const { file, line } = lineOf(sample);
      expect(await resultOf(sample, 'log-survives-restart', locateCaseFailure)).toMatchObject({
        outcome: 'failed',
        seen: expect.stringContaining(`${file}:${line} `),
        location: { function: 'Start' },
      });
      expect((await simulateProgram(programWith(sample), { plan })).judgement.verdict).toBe('fail');
    },
  );

  test.each(
    sampled([
      ['spins-in-handler', 'log-survives-restart'],
      ['locks-in-snapshot', 'snapshot-brings-state'],
    ]),
  )('that hangs with %s fails %s, with its line', async (sample, caseName) => {
    const { file, line } = lineOf(sample);
    expect(await resultOf(sample, caseName, locateCaseFailure)).toMatchObject({
      outcome: 'failed',
      seen: expect.stringContaining(`${file}:${line} `),
    });
  });

  /** Runs the grading job on a node that cannot start in real time, where its messages would not be mapped. */
  async function gradedCheck(simulated: GoProgram) {
    await using out = await mkdtempDisposable(join(tmpdir(), 'raft-lab-samples-'));
    const program = { kind: 'command', argv: ['node'], directory: '.' } as const;
    const node: BuiltNode = {
      ...{
        program,
        source: program,
        name: 'node',
        kind: 'process',
        labSyncsWrites: true,
        unmapped: 'unclear',
      },
      spec: { program, cluster: 'auto', env: {} },
      create: () => Promise.reject(new Error('a real cluster was started')),
    };
    const [testbed, { signal }] = [
      await testbedOf(node, localHost(node, goSimulator(simulated))),
      new AbortController(),
    ];
    return (await gradedCases(testbed, { out: out.path, signal }, { cases: ['one-vote'] }))[0];
  }

  test.each(
    sampled([
      ['spins-in-make', 'fail'],
      ['hoards-memory', 'not-tried'],
    ]),
  )('with %s is graded as %s in virtual time alone, with its line', async (sample, outcome) => {
    const check = await gradedCheck(programWith(sample));
    expect(check?.outcome).toBe(outcome);
    expect(check?.seen ?? check?.text).toContain(`raft.go:${lineOf(sample).line}`);
  });

  test('has test cases exactly if the simulator can map its messages', async () => {
    expect(await gradedCheck(built)).toMatchObject({ outcome: 'pass' });
    for (const traits of [
      { Fatal: [{ Text: 'unclear', Hints: null }], Partial: null },
      { OtherRPCs: ['Ping'] },
    ])
      expect(await gradedCheck({ ...built, traits: JSON.stringify(traits) })).toMatchObject({
        outcome: 'not-tried',
        cause: 'unmapped',
      });
  });

  async function withinBudget(
    sample: string,
    max: { testCase: number; suite: number },
  ): Promise<CaseResult[]> {
    const program = programWith(sample);
    const cases = allCases.filter(({ name }) => name === 'one-vote');
    const [{ signal }, work] = [new AbortController(), new SuiteWork(program, max)];
    const run = programCases(program, signal, locateCaseFailure, undefined, work);
    return (await Promise.all(cases.map(run))).filter((result) => result !== undefined);
  }

  test.each(
    sampled([
      ['polls-in-crowd', { testCase: 1e7, suite: Infinity }],
      ['copies-memory', { testCase: 1e7, suite: Infinity }],
      ['polls-in-crowd', { testCase: Infinity, suite: 1e7 }],
    ]),
  )('with %s is stopped by the budget %j at its line, and not failed', async (sample, max) => {
    expect(await withinBudget(sample, max)).toMatchObject([
      { outcome: 'inconclusive', cause: 'node', location: lineOf(sample) },
    ]);
  });

  test('does the same work each time', async () => {
    const { work } = await simulateProgram(built, { plan });
    expect(work).toBeGreaterThan(0);
    expect((await simulateProgram(built, { plan })).work).toBe(work);
  });

  test('is not blamed for a panic in the bridge', async () => {
    const names = 'panics-in-bridge';
    expect(await resultOf(names, 'one-vote')).toMatchObject({ outcome: 'skipped', cause: 'unmapped' });
    const { verdict, facts } = (await simulateProgram(programWith(names), { plan })).judgement;
    expect(verdict).toBe('undecided');
    expect(facts.history.find(({ f }) => f === 'limit')?.value).toMatchObject({ kind: unsupportedDesign });
  });

  test('is blamed for a panic in its own code that the bridge has called', async () => {
    expect((await simulateProgram(programWith('panics-in-start'), { plan })).judgement.exitCode).toBe(1);
  });
});
