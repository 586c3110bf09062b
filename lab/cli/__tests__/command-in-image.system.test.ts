/**
 * Tests `--cmd` together with `--image`: the command runs in a container, using the files of the working
 * directory as they are.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { requireEngine } from '../../hosts/docker/engine.ts';
import { describeWithEngine, preparePythonImage } from '../../hosts/docker/testing/test-engine.ts';

const home = join(import.meta.dirname, '../../..');
const containerCases = await describeWithEngine();

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-command-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function raftLab(args: readonly string[], { cwd = directory, ...env }: NodeJS.ProcessEnv = {}) {
  const { status, stdout, stderr } = spawnSync(join(home, 'raft-lab'), args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, RAFT_LAB_COMMAND: './raft-lab', ...env },
  });
  return { status, stdout, stderr };
}

containerCases('in a container', (echoImage) => {
  let image: string;
  beforeAll(async () => {
    image = await preparePythonImage(await requireEngine());
  });

  test('verifies the Python starter in place, and leaves no extra files', () => {
    const inImage = ['--cmd', 'python3 node.py', '--image', image];
    raftLab(['new', 'python', 'mine']);
    const cwd = join(directory, 'mine');
    const { stdout } = raftLab(['verify', '--rubric', 'default', ...inImage], { cwd });
    expect(stdout).toContain(`python3 node.py in ${image}`);
    expect(stdout).toContain('one-leader');
    expect(stdout).toContain('./raft-lab replay store/api/reproducer.json');
    const replayed = raftLab(['replay', 'store/api/reproducer.json'], { cwd });
    expect(replayed.stdout).toContain(`python3 node.py in ${image}`);
    expect(replayed.stdout).toContain('one-leader');
    // Ignore `__pycache__`, which Python itself creates for the module that node.py imports.
    const left = readdirSync(cwd).filter((name) => name !== '__pycache__');
    expect(left.sort()).toEqual(
      [...readdirSync(join(home, 'examples/starters/python')), '.github', '.gitignore', 'store'].sort(),
    );
  });

  test('a correct node passes and a faulty node fails', () => {
    const brief = ['--nodes', '1', '--nemesis', 'none', '--rate', '200', '--no-shrink', '--out', directory];
    const runSingleNode = (...more: string[]) =>
      raftLab(['test', '--cmd', 'node single-node.mjs', '--image', echoImage, ...brief, ...more], {
        cwd: join(home, 'lab/cli/testdata'),
      });
    const correct = runSingleNode('--time', '1');
    expect(correct.stdout).toContain('containers');
    expect(correct.status).toBe(0);
    // 20 seconds are enough to find the violation even on a busy machine. The run stops as soon as it does.
    expect(runSingleNode('--time', '20', '--env', 'SINGLE_NODE_BUG=reads-are-stale').status).toBe(1);
  });

  test('a program that is missing from the image is a usage error', () => {
    const { status, stderr } = raftLab(['test', '--cmd', 'no-such-program', '--image', image]);
    expect(stderr).toContain('no-such-program');
    expect(stderr).toContain(image);
    expect(status).toBe(64);
  });
});
