/** The step-by-step view of test cases that mutants fail in virtual time. */
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { caseSteps } from '../conformance/report/case-steps.ts';
import { caseViewerPage } from '../conformance/report/case-viewer.ts';
import { toStoredCaseResult } from '../conformance/runner/stored-result.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { unknownTerm } from '../results/diagram/moment.ts';
import { mutantNamed } from '../support/mutants.ts';
import { runCasesInVirtualTime } from './conformance.ts';

async function resultOf(name: string, mutant?: string): Promise<TestResult> {
  const options = { seed: 1, cases: selectCases(name) };
  const [result] = await runCasesInVirtualTime(
    mutant ? { ...options, mutant: mutantNamed(mutant) } : options,
  );
  if (result === undefined) throw new Error(`${name} has no result`);
  return result;
}

test('the node is shown as its messages show it, and as unknown after a restart', async () => {
  const steps = caseSteps((await resultOf('vote-survives-restart', 'forgets-vote')).transcript);
  const restart = steps.findIndex(({ moment }) => moment.nodes[0]?.state === 'starting');
  const [before, during, after] = [restart - 1, restart, -1].map((at) => steps.at(at)?.moment.nodes);
  expect(before?.[0]).toMatchObject({ id: 'n1', term: 20, votedFor: 'n2', role: 'unknown' });
  expect(before?.[1]).toMatchObject({ id: 'n2', term: 20, role: 'candidate' });
  expect(during?.[0]).toMatchObject({ term: unknownTerm, unknown: ['votedFor', 'commitIndex', 'lastIndex'] });
  expect(after?.[0]).toMatchObject({ term: 20, votedFor: 'n3' });
});

test('the log of the node has only what it has acknowledged, with the commands', async () => {
  const { transcript } = await resultOf('late-append-deletes-nothing');
  const sent = transcript.findIndex(({ topic }) => topic === 'entries');
  const acknowledged = transcript.findIndex(({ topic }) => topic === 'answer');
  const logsAt = (at: number) => transcript[at]?.nodes?.map(({ entries }) => entries.map(({ says }) => says));
  const log = ['x = one', 'x = two', 'x = three'];
  expect(logsAt(sent)).toEqual([[], log, log, log, log]);
  expect(logsAt(acknowledged)?.[0]).toEqual(log);
});

test.each(['follower-led-back', 'write-waits-for-majority', 'commits-known-entries-only'])(
  'in %s, every response follows a request that has arrived',
  async (name) => {
    const { transcript } = await resultOf(name);
    const unprompted = transcript.filter(
      (line, at) =>
        line.kind === 'answer' &&
        !transcript.slice(0, at).some(({ from, to }) => from === line.to && to === line.from),
    );
    expect(unprompted).toEqual([]);
    const arrows = caseSteps(transcript).map(({ messages }) => messages?.arrows.transmissions ?? []);
    expect(arrows.flat().length).toBeGreaterThan(10);
    for (const shown of arrows)
      expect(shown.filter((a) => shown.some((b) => b.id < a.id && (b.endNs ?? 0) > a.sentNs))).toEqual([]);
  },
);

test('the restart between two votes is a key event', async () => {
  const { transcript } = await resultOf('vote-survives-restart', 'forgets-vote');
  const keys = transcript.filter(({ isKey }) => isKey === true);
  expect(keys.slice(-3).map(({ kind }) => kind)).toEqual(['event', 'call', 'answer']);
});

test('a stored transcript has no states, and is shown with every state unknown', async () => {
  const result = await resultOf('one-vote', 'votes-twice');
  const transcript = toStoredCaseResult(result).conversation;
  const terms = caseSteps(transcript).flatMap(({ moment }) => moment.nodes.map(({ term }) => term));
  expect(new Set(terms)).toEqual(new Set([unknownTerm]));
  expect(caseViewerPage({ ...result, transcript })).toContain('n1 → n3  term 20, vote granted');
});

test('apart from its script and style sheet, the viewer can be bundled for a browser', async () => {
  const { errors } = await build({
    entryPoints: ['../conformance/report/case-viewer.ts', '../results/report/run-viewer.ts'].map((path) =>
      fileURLToPath(new URL(path, import.meta.url)),
    ),
    external: ['*/viewer-assets.ts'],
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
