/** Scenarios with separate clocks on the reference node as a real process, whose messages the lab does not read here. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { referenceCommand, referenceNodeDirectory } from '../../hosts/reference-node.ts';
import { shellWord } from '../../support/shell-word.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { describeOnLinux } from '../../support/testing/test-with.ts';
import { runScenario } from '../../testkit/index.ts';

const testdata = (name: string): string => join(import.meta.dirname, 'testdata', name);

async function scenarioFile(...lines: string[]): Promise<string> {
  const file = join(await folder(), 'own.scenario');
  await writeFile(file, ['clocks separate', ...lines].join('\n'));
  return file;
}

describeOnLinux('the recorder')('as processes', () => {
  test('a forgotten vote is found and shrunk, and its reproducer tells it from a correct node', () =>
    retryTest(3, async () => {
      const cwd = await folder();
      const only = ['--only', 'persistence/vote-before-late-campaign', '--cluster', 'process'];
      const { exitCode, stdout } = await raftLab(['verify', '--mutant', 'forgets-vote', ...only], cwd);
      retryIf(exitCode === 0, 'the bug was missed');
      expect([exitCode, stdout]).toEqual([1, expect.stringContaining('both lead term')]);
      const file = join(cwd, 'store/scenarios/persistence-vote-before-late-campaign/failed.scenario');
      expect(await readFile(file, 'utf8')).toContain('restart n3');
      expect(JSON.parse(await readFile(join(file, '../node.json'), 'utf8'))).toMatchObject({ stepped: true });
      expect((await raftLab(['replay', file], cwd)).exitCode).toBe(1);
      const fixed = await runScenario(file, { reference: true, cluster: 'process', out: join(cwd, 'fixed') });
      expect(fixed.outcome).toBe('passed');
    }));

  test.each([
    ['always', 'failed', 'this node cannot restart'],
    ['stepped', 'inconclusive', 'but not with real clocks'],
  ])('a crash that happens %s is %s', async (when, outcome, text) => {
    const [node, ...rest] = referenceCommand(process.execPath, await referenceNodeDirectory(), undefined);
    const command = [node, '--import', testdata('crashes-at-restart.mjs'), ...rest].map(shellWord).join(' ');
    const file = await scenarioFile('restart n1');
    const result = await runScenario(file, { command, env: { CRASH: when }, out: await folder() });
    expect([result.outcome, String(result)]).toEqual([outcome, expect.stringContaining(text)]);
  });

  test('voters that refuse for a while after their start still elect a leader', async () => {
    const file = await scenarioFile('elect n1 with all');
    const node = ['--variant', 'lease-reads,no-pre-vote', '--cluster', 'process'];
    expect((await raftLab(['replay', file, ...node], await folder())).exitCode).toBe(0);
  });

  test('a node with a timer of the machine is not tested, and the lab says why', async () => {
    const node = referenceCommand(process.execPath, await referenceNodeDirectory(), undefined);
    const cmd = ['python3', testdata('alarm.py'), ...node].map(shellWord).join(' ');
    const { exitCode, stdout } = await raftLab(
      ['verify', '--cmd', cmd, '--only', 'election/own-vote'],
      await folder(),
    );
    expect([exitCode, stdout]).toEqual([3, expect.stringContaining('was stopped')]);
  });
});

(await describeWithEngine())('in containers', () => {
  test('a power cut shows a write that was never flushed', async () => {
    const lines = [
      'elect n1 with all',
      'send 1 write to n1',
      'run n1 with all until commits',
      'power-cut all',
      'restart',
    ];
    const file = await scenarioFile(...lines, 'converge');
    const result = await runScenario(file, {
      mutant: 'never-flushes',
      cluster: 'docker',
      out: await folder(),
    });
    expect(result.outcome).toBe('failed');
  });
});
