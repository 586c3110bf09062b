/** Replays stored runs with their recorded fault targets. */
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readHistory } from '../../formats/history/read-history.ts';
import { pinsOf, type Pins } from '../../run/nemesis/pins.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { rejected } from '../testdata/rejected.ts';

const main = join(import.meta.dirname, '../main.ts');

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-replay-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

interface Output {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function raftLab(...args: string[]): Promise<Output> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      cwd: directory,
    });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (chunk) => (stdout += String(chunk)));
    child.stderr.on('data', (chunk) => (stderr += String(chunk)));
    child.on('close', (exitCode) => resolve({ exitCode, stdout, stderr }));
  });
}

interface Results {
  readonly verdict: string;
  readonly run: string;
  readonly replay: string;
  readonly notes: readonly string[];
}

async function pinsIn(run: string): Promise<Pins> {
  return pinsOf((await readHistory(join(directory, 'store', run, 'history.jsonl'))).events);
}

const faults = `
nodes: [n1, n2, n3]
durationMs: 4500
schedule:
  - id: deposed
    afterMs: 300
    fault: { kind: partition, shape: isolate, target: leader, cut: black-hole }
    forMs: 1200
  - id: crash
    afterMs: 2800
    fault: { kind: kill, target: "voters:1" }
    forMs: 500
`;

describe('a replay', () => {
  test('uses the recorded fault targets, and names the recorded run in its notes', async () => {
    await writeFile(join(directory, 'plan.yaml'), faults);
    const first = await raftLab(
      ...['test', '--plan', 'plan.yaml', '--cluster', 'process', '--seed', '5', '--json'],
      ...['--env', 'LANG=C', '--env', 'MY_TOKEN=hush'],
    );
    const recorded = JSON.parse(first.stdout) as Results;
    expect(recorded.replay).toBe(`raft-lab replay store/${recorded.run} --env 'MY_TOKEN=…'`);
    const pins = await pinsIn(recorded.run);
    expect([...pins.values()]).toMatchObject([{ kind: 'resolved' }, { kind: 'resolved' }]);

    const node = await readFile(join(directory, 'store', recorded.run, 'node.json'), 'utf8');
    expect(node).not.toContain('hush');
    expect(JSON.parse(node)).toEqual({
      version: 1,
      cluster: 'process',
      node: { kind: 'reference' },
      env: { LANG: 'C' },
      withheld: ['MY_TOKEN'],
      signature: expect.any(String),
    });
    const withoutSecret = await raftLab('replay', 'store/latest');
    expect(withoutSecret.stderr).toContain("--env 'MY_TOKEN=…'");
    expect(withoutSecret.exitCode).toBe(64);

    const second = await raftLab('replay', 'store/latest', '--env', 'MY_TOKEN=hush', '--json');
    const replayed = JSON.parse(second.stdout) as Results;
    expect(replayed.notes[0]).toMatch(new RegExp(`store/${recorded.run}\\D+2\\D+2\\b`));
    expect(replayed.run).not.toBe(recorded.run);
    expect(await pinsIn(replayed.run)).toEqual(pins);
    expect([recorded.verdict, replayed.verdict]).toEqual(['pass', 'pass']);
  });
});

describe('a run that cannot be replayed exits with 64, or with 4 if its history is corrupt', () => {
  const plan = JSON.stringify({
    ...generatePlan({ seed: 1, nodes: 3, durationMs: 9_000, kinds: ['kill'], rate: 10 }),
  });
  const quiet = JSON.stringify(generatePlan({ seed: 1, nodes: 3, durationMs: 2_000, kinds: [], rate: 10 }));
  const start = '{"index":0,"time":0,"process":"observer","type":"info","f":"phase","value":"start"}\n';
  const nodeFlags = /--cmd.*--course.*--image.*--mutant/;

  test.each<[string, Readonly<Record<string, string>> | undefined, RegExp, number]>([
    ['a missing run', undefined, /\bgone\b.*store\/latest/, 64],
    ['a folder without a plan', {}, / plan\.json.*store\/latest/, 64],
    ['an invalid plan', { 'plan.json': '{' }, /\/plan\.json/, 64],
    ['a run without a history', { 'plan.json': plan }, /\/history\.jsonl/, 64],
    [
      'an invalid history',
      { 'plan.json': plan, 'history.jsonl': '{"index":7}\n' },
      /history\.jsonl\D+1\b.*process/,
      4,
    ],
    [
      'a run without faults whose node is not recorded',
      { 'plan.json': quiet, 'history.jsonl': start },
      nodeFlags,
      64,
    ],
    [
      'a run that ended before its first fault, whose node is not recorded',
      { 'plan.json': plan, 'history.jsonl': start },
      nodeFlags,
      64,
    ],
  ])('%s', async (_name, files, data, expected) => {
    const run = files === undefined ? 'gone' : await mkdtemp(join(directory, 'run-'));
    if (files !== undefined) await mkdir(run, { recursive: true });
    for (const [name, text] of Object.entries(files ?? {})) await writeFile(join(run, name), text);
    const { stderr, exitCode } = await rejected(['replay', run], directory);
    expect(stderr).toMatch(data);
    expect(exitCode).toBe(expected);
  });

  test('a run with faults whose node is not recorded', async () => {
    const run = await mkdtemp(join(directory, 'run-'));
    const stepped = JSON.stringify({
      index: 1,
      time: 1,
      process: 'nemesis',
      type: 'info',
      f: 'kill',
      value: {
        step: 's1',
        stage: 'in-force',
        fault: { kind: 'kill', target: 'n1' },
        nodes: ['n1'],
        rules: [],
      },
    });
    await writeFile(join(run, 'plan.json'), plan);
    await writeFile(join(run, 'history.jsonl'), `${start}${stepped}\n`);
    const { stderr, exitCode } = await rejected(['replay', run], directory);
    expect(stderr).toMatch(nodeFlags);
    expect(exitCode).toBe(64);
  });
});
