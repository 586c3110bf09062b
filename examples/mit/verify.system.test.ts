/**
 * Tests `raft-lab verify` on a course repository: it finds a bug, tries that first, and sees the fix.
 * @background
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import type { SourceLocation } from '../../lab/formats/source-location.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { writeSolution } from './write-solution.ts';

const testWithGo = testWith('go');

async function verify(cwd: string, ...args: readonly string[]): Promise<unknown> {
  const { exitCode, stdout } = await raftLab(['verify', ...args, '--json'], cwd);
  return { ...(JSON.parse(stdout) as object), exitCode };
}

/** Bugs as a file, a text and its replacement, and then the severity, function and statement to report. */
const planted = [
  ['election.go', ' || rf.currentTerm != args.Term', '', 'data', 'sendRequestVote', 'rf.lead()'],
  ['election.go', 'CandidateId\n\trf.persist()', 'CandidateId', 'data', 'RequestVote', 'rf.votedFor = args'],
  ['snapshot.go', ' && rf.termAt(index) == term', '', 'data', 'compact', 'rf.log, rf.snapshotIndex'],
  ['replication.go', '(len(sorted)-1)/2', 'len(sorted)/2', 'harmless', 'matched', 'rf.commitUpTo(majority)'],
] as const;

interface Listed {
  readonly findings: readonly { readonly severity: string; readonly location: SourceLocation }[];
}

testWithGo(
  'lists all bugs with their lines, lists them again in the next call, and sees the fix',
  async () => {
    const repository = await folder();
    const reproducer = join(repository, 'store/last-failures/conformance.json');
    const raft = await writeSolution(repository);
    for (const [file, from, to] of planted)
      writeFileSync(join(raft, file), readFileSync(join(raft, file), 'utf8').replace(from, to));
    const { findings } = (await verify(repository, '--stage', 'conformance')) as Listed;
    expect(
      findings.map(({ severity, location: at }) => [
        severity,
        at.function,
        at.excerpt.find(({ line }) => line === at.line)?.text,
      ]),
    ).toEqual(planted.map(([, , , severity, name, code]) => [severity, name, expect.stringContaining(code)]));
    expect(readFileSync(join(repository, 'store/findings.html'), 'utf8').match(/<mark>/g)).toHaveLength(
      planted.length,
    );
    expect(await verify(repository, '--stage', 'conformance')).toMatchObject({
      exitCode: 1,
      stages: ['last failure', 'conformance'].map((name) => ({ name, failed: 'old-votes-elect-nobody' })),
      findings,
    });
    expect(existsSync(reproducer)).toBe(true);
    await writeSolution(repository);
    const notTested = expect.arrayContaining([
      expect.objectContaining({
        reason: expect.stringContaining('membership'),
        remedy: expect.not.stringContaining('/status'),
      }),
    ]);
    expect(await verify(repository, '--stage', 'conformance')).toMatchObject({
      exitCode: 0,
      stages: [
        { name: 'last failure', outcome: 'passed' },
        { name: 'conformance', outcome: 'passed', notTested },
      ],
    });
    expect(existsSync(reproducer)).toBe(false);
  },
);

testWithGo('skips the test cases if the messages cannot be mapped, and does not pass', async () => {
  const repository = await folder();
  await writeSolution(repository, { quirk: 'unreadable' });
  expect(await verify(repository, '--stage', 'conformance,crash-points')).toMatchObject({
    exitCode: 3,
    stages: ['conformance', 'crash-points'].map((name) => ({
      name,
      outcome: 'skipped',
      notTested: [{ remedy: expect.stringContaining('--hint') }],
    })),
  });
});

testWithGo('--part runs in virtual time, as grading does, and its failure replays there', async () => {
  const repository = await folder();
  await writeSolution(repository, { bug: 'late-append-cuts' });
  const { failure } = (await verify(repository, '--part', '3b')) as { failure: { links: string[][] } };
  const [, replay = ''] = failure.links.find(([label]) => label === 'replay') ?? [];
  expect(replay).toMatch(/raft-lab replay \S+\.(?:json|scenario)$/);
  expect(await raftLab(replay.split(' ').slice(1), repository)).toMatchObject({ exitCode: 1 });
});
