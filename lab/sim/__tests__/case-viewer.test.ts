/** The step-by-step view of test cases that mutants fail in virtual time. */
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { caseCaptions } from '../../conformance/report/case-captions.ts';
import { caseViewerPage } from '../../conformance/report/case-viewer.ts';
import type { CaseResult } from '../../conformance/fixture/case-result.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { concludedCases, jsonOf } from '../../conformance/testdata/concluded.ts';

async function resultOf(name: string, mutant?: string): Promise<CaseResult> {
  const options = { seed: 1, cases: selectCases(name) };
  const [result] = await runCasesInVirtualTime(
    mutant ? { ...options, mutant: mutantNamed(mutant) } : options,
  );
  if (result === undefined) throw new Error(`${name} has no result`);
  return result;
}

test('the node has only the fields that its messages show, and none after a restart', async () => {
  const { evidence } = await resultOf('vote-survives-restart', 'forgets-vote');
  const states = caseCaptions(evidence[0]).map(({ nodes }) => nodes?.[0]);
  const restart = states.findIndex((node) => node?.state === 'starting');
  expect([restart - 1, restart, -1].map((at) => states.at(at)?.fields)).toEqual([
    { term: 20, vote: 'n2' },
    {},
    { term: 20, vote: 'n3' },
  ]);
});

test('a fake leader has a log, but an acknowledgement gives the node none', async () => {
  const [{ transcript }] = (await resultOf('late-append-deletes-nothing')).evidence;
  const { nodes = [] } = transcript.find(({ topic }) => topic === 'answer') ?? {};
  expect(nodes.map(({ log }) => log?.map(({ command }) => command))).toEqual([
    undefined,
    ['x = one', 'x = two', 'x = three'],
  ]);
});

test.each(['follower-led-back', 'write-waits-for-majority', 'commits-known-entries-only'])(
  'in %s, every response follows a request that has arrived',
  async (name) => {
    const [{ transcript }] = (await resultOf(name)).evidence;
    const unprompted = transcript.filter(
      (line, at) =>
        line.kind === 'answer' &&
        !transcript.slice(0, at).some(({ from, to }) => from === line.to && to === line.from),
    );
    expect(unprompted).toEqual([]);
    expect(transcript.length).toBeGreaterThan(10);
  },
);

test('the restart between two votes is a key event', async () => {
  const [{ transcript, events }] = (await resultOf('vote-survives-restart', 'forgets-vote')).evidence;
  expect(events.slice(-3).map((at) => transcript[at]?.kind)).toEqual(['event', 'call', 'answer']);
});

test('a stored transcript marks the cited lines, and has no states', async () => {
  const result = await resultOf('one-vote', 'votes-twice');
  const { answers } = jsonOf(concludedCases([result])) as { answers: [{ transcript: object[] }] };
  const [{ transcript }] = answers;
  const keys = transcript.flatMap((line, at) => ('isKey' in line ? at : []));
  expect(keys).not.toEqual([]);
  expect(keys).toEqual(result.evidence[0].events);
  expect(transcript.filter((line) => 'nodes' in line)).toEqual([]);
  expect(caseViewerPage(result)).toContain('n1 → n3  term 20, vote granted');
});

test('apart from its scripts and style sheets, the viewer can be bundled for a browser', async () => {
  const { errors } = await build({
    entryPoints: ['../../conformance/report/case-viewer.ts', '../../results/report/run-viewer.ts'].map(
      (path) => fileURLToPath(new URL(path, import.meta.url)),
    ),
    external: ['*-assets.ts'],
    bundle: true,
    platform: 'browser',
    format: 'esm',
    conditions: ['raft-lab:source'],
    outdir: 'unused',
    write: false,
    logLevel: 'silent',
  });
  expect(errors).toEqual([]);
});
