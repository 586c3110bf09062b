/** End-to-end tests of the command line: real processes, exit codes and final messages. */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { rangeWithTakenPort } from '../hosts/testdata/taken-port.ts';
import type { Phase } from '../formats/history/history.ts';
import { readHistory } from '../formats/history/read-history.ts';
import { rowsOf } from '../results/report/wrapped.ts';
import { phaseLabels } from '../run/progress.ts';
import {
  brief,
  directory,
  folder,
  interruptAt,
  latest,
  testSingleNode,
  singleNodeCommand,
  main,
  raftLab,
} from './testdata/command-line.ts';
import { rejected } from './testdata/rejected.ts';

const classes = join(import.meta.dirname, '../../examples/class');
/**
 * A duration long enough to find a violation even on a busy machine. The run stops as soon as it finds one.
 */
const untilViolation = ['--time', '20'];

describe('usage', () => {
  test.each([
    ['an unknown command', ['tset'], /'tset'/],
    ['an unknown flag', ['test', '--sede', '3'], /'--sede'/],
    [
      'an unknown fault',
      ['test', '--nemesis', 'partition,earthquake'],
      /"earthquake".*--nemesis.*partition, latency/,
    ],
    ['a non-numeric value', ['test', '--time', 'long'], /--time.* 1s .*24h.*"long"/],
    ['too many nodes', ['test', '--nodes', '99'], /--nodes.* 1 .*15.*"99"/],
    ['a file as the folder for grades', ['grade', classes, '--out', main], /main\.ts.*\bfile\b.*--out/],
    [
      'an unwritable folder for runs',
      ['test', '--cmd', singleNodeCommand, '--out', '/proc/x/y'],
      /\/proc\/x\/y.*\/proc\b(?!\/)/,
    ],
    [
      'an unwritable folder for results',
      ['verify', '--reference', '--out', '/proc/x/y'],
      /\/proc\/x\/y.*\/proc\b(?!\/)/,
    ],
    ['an unknown cluster', ['test', '--cluster', 'cloud'], /cloud.*auto, docker, process/],
    ['an unknown mutant', ['test', '--mutant', 'stale-read'], /"stale-read".*stale-reads, /],
    [
      'a command in containers without an image',
      ['test', '--cluster', 'docker', '--cmd', 'node x'],
      /--image node:26/,
    ],
    [
      'two nodes under test',
      ['test', '--cmd', 'a', '--mutant', 'stale-reads'],
      /--mutant.*--cmd|--cmd.*--mutant/,
    ],
    ['a reserved environment variable', ['test', '--env', 'RAFT_ID=n7'], /--env.*RAFT_ID/],
    ['a missing command', ['test', '--cmd', './missing'], /"\.\/missing"/],
    ['a missing plan', ['test', '--plan', 'nowhere.yaml'], /nowhere\.yaml.*ENOENT/],
    ['a missing run', ['check', 'nowhere'], /nowhere/],
    ['a missing store', ['serve', 'nowhere'], /nowhere/],
    [
      'an unknown part',
      ['verify', '--reference', '--part', 'elections'],
      /"elections".*--part.*contract, election, replication, /,
    ],
    ['an unknown stage', ['verify', '--stage', 'election'], /"election".*api, conformance, .*--part/],
    ['a missing program', ['verify', '--stage', 'api', '--cmd', './nowhere'], /"\.\/nowhere"/],
  ])('%s is rejected with exit code 64', async (_name, args, data) => {
    const { exitCode, stderr } = await rejected(args, directory);
    expect(stderr).toMatch(data);
    expect(exitCode).toBe(64);
  });

  test('closing standard output early is not an error', async () => {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, 'test', '--help'], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.stdout.destroy();
    let stderr = '';
    child.stderr.on('data', (chunk) => (stderr += String(chunk)));
    const exitCode = await new Promise((resolve) => child.on('close', resolve));
    expect([exitCode, stderr]).toEqual([0, '']);
  });

  test('check rejects a Jepsen store, and suggests --model for its history', async () => {
    const latest = join(directory, 'jepsen/latest');
    await mkdir(latest, { recursive: true });
    await writeFile(join(latest, 'history.edn'), '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 7}\n');
    const { exitCode, stderr } = await raftLab(['check', 'jepsen/latest']);
    const proposed = ['check', 'jepsen/latest/history.edn', '--model', 'register'];
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining(proposed.join(' '))]);
    expect(await raftLab([...proposed, '--initial', '7'])).toMatchObject({ exitCode: 0, stdout: 'linearizable\n' });
    expect(await raftLab(proposed)).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/phantom/) });
  }); // prettier-ignore

  test('an error on line 7 of a plan is reported with that line', async () => {
    const plan =
      'nodes: [n1, n2, n3]\ndurationMs: 5000\nschedule:\n  - id: one\n    afterMs: 100\n    forMs: 500\n    fault: { kind: partition, shape: triangle, cut: hold }\n';
    await writeFile(join(directory, 'plan.yaml'), plan);
    const { exitCode, stderr } = await raftLab(['test', '--plan', 'plan.yaml']);
    expect(stderr).toContain('plan.yaml:7: schedule[0].fault.shape:');
    expect(exitCode).toBe(64);
  });

  test('--version prints the version of the package', async () => {
    const { version } = JSON.parse(
      await readFile(join(import.meta.dirname, '../../package.json'), 'utf8'),
    ) as {
      readonly version: string;
    };
    expect(await raftLab(['--version'])).toEqual({ exitCode: 0, stdout: `${version}\n`, stderr: '' });
  });
});

test('verify names the node, explains its first failure, and gives a command that repeats it', async () => {
  const command = `${process.execPath} -e ""`;
  const { exitCode, stdout } = await raftLab(['verify', '--stage', 'api', '--cmd', command]);
  expect(stdout.split('\n')[0]).toContain(command);
  expect(stdout).toMatch(/^FAIL\sstarts:/m);
  expect(stdout).toContain(' replay store/api/reproducer.json\n');
  expect(exitCode).toBe(1);
});

test('a failed test case prints the command that replays it on the same node', async () => {
  const cwd = await folder();
  const node = ['--mutant', 'votes-twice', '--env', 'GOGC=50'];
  const { exitCode, stdout } = await raftLab(['verify', '--only', 'one-vote', ...node], cwd);
  expect(stdout).toContain(' replay store/conformance/one-vote.json\n');
  expect(JSON.parse(await readFile(join(cwd, 'store/conformance/one-vote.json'), 'utf8'))).toMatchObject({
    node: { node: { mutant: 'votes-twice' }, env: { GOGC: '50' } },
  });
  expect(exitCode).toBe(1);
});

/** Counts the rows of a terminal from the line that starts with `word`. Infinite if there is none. */
function rowsFrom(word: string, output: string): number {
  const at = output.search(new RegExp(`^${word}`, 'm'));
  return at === -1 ? Infinity : rowsOf(output.slice(at).trimEnd(), 100).length;
}

describe('a run', () => {
  test('of a correct node passes, stores all its files, and gets the same verdict from check', async () => {
    const cwd = await folder();
    const { exitCode, stdout } = await testSingleNode(cwd, undefined, '--time', '3');
    expect(rowsFrom('PASS', stdout)).toBeLessThanOrEqual(20);
    expect(exitCode).toBe(0);
    const results = JSON.parse(await latest(cwd, 'results.json')) as Record<string, unknown>;
    expect(results).toMatchObject({
      verdict: 'pass',
      exitCode: 0,
      seed: 1,
      cluster: 'process',
      nodes: 1,
    });
    for (const file of ['plan.json', 'history.jsonl', 'junit.xml', 'report.html', 'nodes/n1.log']) {
      expect(existsSync(join(cwd, 'store/latest', file))).toBe(true);
    }
    const again = await raftLab(['check', 'store/latest', '--json'], cwd);
    expect(JSON.parse(again.stdout)).toMatchObject({ verdict: 'pass', properties: results.properties });
    expect(again.exitCode).toBe(0);

    // Simulate a run that was killed before it wrote its reports, by deleting results.json.
    await rm(join(cwd, 'store/latest/results.json'));
    const killed = await raftLab(['check', 'store/latest', '--json'], cwd);
    // Without results.json, `check` derives the durations of the phases from the history's timestamps.
    const phaseMs = async (phase: Phase) => {
      const { events } = await readHistory(join(cwd, 'store/latest/history.jsonl'));
      return Math.round((events.find(({ f, value }) => f === 'phase' && value === phase)?.time ?? NaN) / 1e6);
    };
    const start = await phaseMs('faults');
    expect(JSON.parse(killed.stdout)).toMatchObject({
      run: results.run,
      cluster: 'process',
      node: singleNodeCommand,
      verdict: 'pass',
      durationsMs: { start, run: (await phaseMs('stop')) - start },
    });
  });

  test.each([
    ['with stale reads', 'reads-are-stale', 'linearizable', /FAIL [^.]*\b(?:value|lost)\b/, untilViolation],
    ['that crashes under load', 'dies-under-load', 'alive', /code 7\b/, ['--time', '3']],
    ['that exits at once', 'exits-at-once', 'alive', /cannot find my configuration/],
    ['whose status is not JSON', 'status-is-text', 'alive', /\/status.*all is well/],
    ['whose responses are not JSON', 'reads-are-text', 'answers', /\{"value": /],
  ])(
    'of a node %s fails the matching property, prints the evidence, and stores its history',
    async (_name, bug, name, evidence, more = []) => {
      const cwd = await folder();
      const { exitCode, stdout, stderr } = await testSingleNode(cwd, bug, ...more);
      expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(evidence);
      expect(rowsFrom('FAIL', stdout)).toBeLessThanOrEqual(24);
      expect(exitCode).toBe(1);
      expect((await latest(cwd, 'history.jsonl')).split('\n').length).toBeGreaterThan(1);
      expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({
        exitCode: 1,
        properties: expect.arrayContaining([expect.objectContaining({ name, verdict: 'fail' })]),
      });
    },
  );

  test('with --json prints only its results on standard output', async () => {
    const { stdout, stderr } = await testSingleNode(await folder(), undefined, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'pass' });
    expect(stderr).toContain('raft-lab');
  });

  test('on a port that is in use names the port, and exits with 4', async () => {
    await using taken = await rangeWithTakenPort();
    const first = ['--nodes', '3', '--first-port', String(taken.firstPort)];
    const { exitCode, stderr, stdout } = await testSingleNode(await folder(), undefined, ...first);
    expect(stdout + stderr).toContain(`port ${taken.firstPort + 2}`);
    expect(exitCode).toBe(4);
  });

  test('that is interrupted stops cleanly, writes its results and is inconclusive', async () => {
    const cwd = await folder();
    const args = ['test', '--cmd', singleNodeCommand, ...brief('--time', '60')];
    const output = await raftLab(args, cwd, interruptAt(phaseLabels.faults));
    expect(output.stderr).toMatch(/^SIGINT: /m);
    expect(rowsFrom('SIGINT', output.stderr) + rowsFrom('UNDECIDED', output.stdout)).toBeLessThanOrEqual(8);
    expect(output.exitCode).toBe(3);
    expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({ verdict: 'undecided' });
  });

  test('with --cluster docker but no container engine exits with 4', async () => {
    const child = spawn(
      process.execPath,
      ['--conditions=raft-lab:source', main, 'test', '--cluster', 'docker'],
      {
        cwd: directory,
        env: { ...process.env, DOCKER_HOST: 'unix:///nowhere/docker.sock' },
      },
    );
    let stderr = '';
    child.stderr.on('data', (chunk) => (stderr += String(chunk)));
    const exitCode = await new Promise((resolve) => child.on('close', resolve));
    expect(stderr).toContain('unix:///nowhere/docker.sock');
    expect(stderr).toContain('--cluster process');
    expect(exitCode).toBe(4);
  });
});
