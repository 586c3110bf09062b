/** Systems that are spoken to in their own API, as they are shipped: a service of one's own, etcd and NATS. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { fencesIn } from '../docs/testing/markdown.ts';

const root = resolve(import.meta.dirname, '..');
const ownApi = join(root, 'examples/own-api');
const store = mkdtempSync(join(tmpdir(), 'raft-lab-systems-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));

/** A test that is skipped, with a message, if the program is missing on this machine. */
function testWith(program: string): typeof test | typeof test.skip {
  if (spawnSync('which', [program]).status === 0) return test;
  process.stderr.write(`SKIPPED: no system was started, since ${program} is not installed here.\n`);
  return test.skip;
}

function runLab(...args: readonly string[]) {
  return spawnSync(join(root, 'raft-lab'), ['test', '--cluster', 'process', '--out', store, ...args], {
    cwd: ownApi,
    encoding: 'utf8',
  });
}

const undecided = 3;
const mostRuns = 3;

/** A run that a busy machine leaves undecided is done again. */
function decided(...args: readonly string[]) {
  let ended = runLab(...args);
  for (let runs = 1; runs < mostRuns && ended.status === undecided; runs++) ended = runLab(...args);
  return ended;
}

test('the adapter of the example is the one that the page explains', () => {
  const [shown] = fencesIn('adapter.md').filter(({ language }) => language === 'ts');
  expect(`${shown?.text}\n`).toBe(readFileSync(join(ownApi, 'adapter.ts'), 'utf8'));
});

testWith('go')('a service of one’s own passes its partition test', () => {
  const service = join(ownApi, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.'], { encoding: 'utf8' })).toMatchObject({
    status: 0,
  });
  const jest = join(root, 'node_modules/jest/bin/jest.js');
  const args = [
    '--config',
    join(root, 'jest.config.mjs'),
    '--testPathIgnorePatterns',
    '/node_modules/',
    '--runTestsByPath',
  ];
  const { status, stderr } = spawnSync(process.execPath, [jest, ...args, join(ownApi, 'partition.test.ts')], {
    cwd: ownApi,
    encoding: 'utf8',
  });
  rmSync(service);
  expect({ status, stderr }).toMatchObject({ status: 0 });
});

interface Answered {
  readonly name: string;
  readonly rule: string;
  readonly outcome: string;
  readonly seen?: string;
}

/** The questions by their outcome. */
function rulesOf(speaks: string, cmd: string): (outcome: string) => Answered[] {
  const out = join(store, 'rules');
  const args = ['rules', '--speaks', speaks, '--cmd', cmd, '--out', out];
  const { stdout } = spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' });
  const { answers } = JSON.parse(readFileSync(join(out, 'rules.json'), 'utf8')) as {
    readonly answers: readonly Answered[];
  };
  rmSync(out, { recursive: true });
  const ended = (outcome: string): Answered[] => answers.filter((answer) => answer.outcome === outcome);
  if (ended('kept').length === 0) throw new Error(stdout);
  return ended;
}

testWith('go')('the same service answers every rule in the protocol of its library', () => {
  const service = join(store, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.']).status).toBe(0);
  const ended = rulesOf('./adapter.ts', service);
  // A busy machine may leave some open.
  expect(ended('kept').length).toBeGreaterThan(100);
  // docs/hashicorp-raft.md tells of these: the library breaks them, whatever a service does, and on a busy machine
  // whatever a question is about.
  const ofLibrary = ['follower-commit', 'installs-news', 'entries-keep-term', 'terms-grow'];
  expect(
    ended('broken')
      .filter(({ rule }) => !ofLibrary.includes(rule))
      .map(({ name, seen }) => ({ name, seen })),
  ).toEqual([]);
});

testWith('go')('a small test shows what its library does wrong', () => {
  const service = join(store, 'service');
  expect(spawnSync('go', ['build', '-C', ownApi, '-o', service, '.']).status).toBe(0);
  const page = readFileSync(join(root, 'docs/reproducer-examples.md'), 'utf8').replaceAll(/^> ?/gm, '');
  const [small = ''] = /^{[^`]*"behind"[^`]*^}/m.exec(page) ?? [];
  const file = join(store, 'stuck.json');
  writeFileSync(file, small);
  const args = ['again', file, '--speaks', './adapter.ts', '--cmd', service];
  expect(spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' })).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/FAIL {2}n1 refuses what follows entry \d+/),
  });
});

testWith('etcd')(
  'etcd keeps every rule that it is asked for, and one that does not flush its disk does not',
  () => {
    const ended = rulesOf('etcd', 'etcd');
    expect(ended('kept').length).toBeGreaterThan(100);
    expect(ended('broken').map(({ name, seen }) => ({ name, seen }))).toEqual([]);
    expect(rulesOf('etcd', 'etcd --unsafe-no-fsync')('broken').map(({ name }) => name)).toContain(
      'log-survives-restart',
    );
  },
);

testWith('etcd')('etcd keeps its promises, and adds a member under load', () => {
  const { status, stdout } = decided(
    '--speaks',
    'etcd',
    '--cmd',
    'etcd',
    '--nodes',
    '3',
    '--time',
    '20',
    '--nemesis',
    'partition,membership',
    '--seed',
    '4',
  );
  expect({ status, stdout }).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/✓[^–]*linearizable[^–]*messages[^–]*membership/),
  });
});

testWith('etcd')('its serializable reads are out of date', () => {
  const { status, stdout } = runLab(
    '--speaks',
    '../released/etcd/serializable.ts',
    '--cmd',
    'etcd',
    '--plan',
    '../released/etcd/cut-off.yaml',
  );
  expect({ status, stdout }).toMatchObject({ status: 1, stdout: expect.stringContaining('✗ linearizable') });
});
