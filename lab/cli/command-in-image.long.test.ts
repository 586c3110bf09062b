/** `--cmd` with `--image`: a folder as it lies there, and a command that runs in a container. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { openEngine } from '../cluster/docker/engine.ts';
import { importRoot } from '../cluster/docker/images/base-image.ts';
import { describeWithEngine } from '../cluster/docker/testing/test-engine.ts';

const home = join(import.meta.dirname, '../..');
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

describe('on a system whose processes the lab cannot watch', () => {
  const onMac = {
    NODE_OPTIONS: `--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'darwin'})`,
    DOCKER_HOST: 'unix:///nowhere/docker.sock',
  };

  test.each([
    [['test', '--time', '10', '--cmd', 'python3 node.py'], 'python:3.12-slim'],
    [['drill', '--cmd', './node'], 'debian:trixie-slim'],
    [['doctor', '--cluster', 'process', '--cmd', 'node node.ts'], 'node:24-bookworm-slim'],
    [['play', '--cmd=java Node'], 'eclipse-temurin:17'],
  ])('%j is offered a container, with the whole command to copy', (args, image) => {
    const { status, stderr } = raftLab(args, onMac);
    expect(stderr).toContain('On macOS a command needs an image that holds its programs');
    const offered = /^ {2}\.\/raft-lab (.*)$/m.exec(stderr)?.[1] ?? '';
    const words = execFileSync('sh', ['-c', `printf '%s\\n' ${offered}`], { encoding: 'utf8' }).trimEnd();
    const kept = args.filter((word) => !['--cluster', 'process'].includes(word));
    expect(words.split('\n')).toEqual([...kept, '--image', image]);
    expect(status).toBe(4);
    // The offered command asks for an engine next, and not for processes again.
    const next = raftLab(words.split('\n'), onMac);
    expect(next.stderr).toContain('No container engine answers at DOCKER_HOST=unix:///nowhere/docker.sock');
    expect(next.stderr).not.toContain('--cluster process');
  });

  test('the reference node needs an engine too', () => {
    const { status, stderr } = raftLab(['test'], onMac);
    expect(stderr).toContain('On macOS nodes run in containers only: start a container engine');
    expect(status).toBe(4);
  });
});

containerCases('in a container', (echoImage) => {
  const image = `raft-lab/test-python:${process.pid}`;
  beforeAll(async () => {
    const script = join(home, 'lab/cluster/docker/testdata/python-root.py');
    await importRoot(openEngine(), image, 'python3', script);
  });
  afterAll(() => openEngine().getImage(image).remove({ force: true }));

  const inImage = ['--cmd', 'python3 node.py', '--image', image];

  test('the starter in Python is drilled on its folder as it lies there', () => {
    raftLab(['new', 'python', 'mine']);
    const cwd = join(directory, 'mine');
    const { stdout } = raftLab(['drill', ...inImage], { cwd });
    expect(stdout).toContain(`Drilling python3 node.py in ${image}, in three containers`);
    expect(stdout).toContain('Begin here: contract, starts');
    expect(stdout).toContain('one-leader: The nodes elect one leader');
    expect(stdout).toContain(`./raft-lab drill --cmd 'python3 node.py' --image ${image}`);
    // Python caches the module that node.py imports.
    const left = readdirSync(cwd).filter((name) => name !== '__pycache__');
    expect(left.sort()).toEqual(
      [...readdirSync(join(home, 'examples/starters/python')), 'STAGES.md', 'store'].sort(),
    );
  });

  test('a right node passes, a wrong one fails', () => {
    const brief = ['--nodes', '1', '--time', '1', '--nemesis', 'none', '--rate', '200', '--out', directory];
    const lone = (...more: string[]) =>
      raftLab(['test', '--cmd', 'node lone-node.mjs', '--image', echoImage, ...brief, ...more], {
        cwd: join(home, 'lab/cli/testdata'),
      });
    const right = lone();
    expect(right.stdout).toContain('in containers');
    expect(right.status).toBe(0);
    // Time enough for a violation on a busy machine: the run ends with it.
    expect(lone('--time', '20', '--env', 'LONE_NODE=reads-are-stale').status).toBe(1);
  });

  test('a program that the image does not hold is its user’s to mend', () => {
    const { status, stderr } = raftLab(['test', '--cmd', 'no-such-program', '--image', image]);
    expect(stderr).toContain(`cannot run "no-such-program" in the image ${image}`);
    expect(status).toBe(64);
  });
});
