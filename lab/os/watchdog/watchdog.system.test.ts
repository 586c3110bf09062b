import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { processGroupOf } from '../process-group.ts';
import { livingProcesses, readStat } from '../proc.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { isRoot } from '../sandbox-user.ts';
import { leftoversOf } from '../../hosts/testdata/leftovers.ts';
import { clear } from './clear.ts';
import { Watchdog } from './watchdog.ts';

const labScript = fileURLToPath(new URL('../../hosts/testdata/lab-to-kill.ts', import.meta.url));

let scratch: string;
beforeEach(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'raft-lab-watchdog-test-'));
});
afterEach(async () => {
  await rm(scratch, { recursive: true, force: true });
});

describe('when the lab is killed', () => {
  const runId = `killed-${process.pid}`;

  const startLab = async (disks = 'auto'): Promise<ChildProcess & { pid: number }> => {
    const lab = spawn(process.execPath, [labScript, runId, scratch], {
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { PATH: process.env.PATH, RAFT_LAB_DISKS: disks },
    });
    await once(lab.stdout, 'data');
    // Expect two nodes, their two daemons, the proxy and the run's directory, plus two loop
    // devices or two recorders. Only root can identify the recorders.
    expect(leftoversOf(runId)).toHaveLength(isRoot() ? 8 : 6);
    if (lab.pid === undefined) throw new Error('the lab was not started');
    return Object.assign(lab, { pid: lab.pid });
  };

  test.each(['auto', 'recorder'])('by kill -9, nothing is left behind (disks: %s)', async (disks) => {
    const { pid } = await startLab(disks);
    process.kill(pid, 'SIGKILL');
    await eventually(() => expect(leftoversOf(runId)).toEqual([]));
  });

  test('with its whole process group, nothing is left behind', async () => {
    const { pid } = await startLab();
    process.kill(-pid, 'SIGKILL');
    await eventually(() => expect(leftoversOf(runId)).toEqual([]));
  });
});

describe('a watchdog', () => {
  test('cleans up what was guarded and not released when it is disposed of', async () => {
    const kept = join(scratch, 'raft-lab-kept');
    const removed = join(scratch, 'raft-lab-removed');
    const trace = join(scratch, 'trace');
    await mkdir(kept);
    await mkdir(join(removed, 'below'), { recursive: true });
    {
      await using watchdog = await Watchdog.start();
      const release = watchdog.guard({ kind: 'directory', path: kept });
      watchdog.guard({ kind: 'directory', path: removed });
      watchdog.guard({ kind: 'command', argv: ['/bin/sh', '-c', `echo ran > ${trace}`] });
      release();
    }
    expect(existsSync(kept)).toBe(true);
    expect(existsSync(removed)).toBe(false);
    expect(await readFile(trace, 'utf8')).toBe('ran\n');
  });

  const guardDirectory = async (watchdog: Watchdog, name: string): Promise<string> => {
    const path = join(scratch, `raft-lab-${name}`);
    await mkdir(path);
    watchdog.guard({ kind: 'directory', path });
    return path;
  };

  test('shares its process with concurrent and later ones, and cleans up only its own resources', async () => {
    const [first, second] = await Promise.all([Watchdog.start(), Watchdog.start()]);
    const { pid } = first;
    const paths = [await guardDirectory(first, 'first'), await guardDirectory(second, 'second')];
    await first[Symbol.asyncDispose]();
    expect(paths.map((path) => existsSync(path))).toEqual([false, true]);
    expect(second.pid).toBe(pid);
    await second[Symbol.asyncDispose]();
    expect(paths.map((path) => existsSync(path))).toEqual([false, false]);
    await using later = await Watchdog.start();
    expect(later.pid).toBe(pid);
  });

  test('that is killed has a successor, which takes over its resources', async () => {
    const first = await Watchdog.start();
    const path = await guardDirectory(first, 'inherited');
    const { pid } = first;
    if (pid === undefined) throw new Error('the watchdog was not started');
    process.kill(pid, 'SIGKILL');
    await using second = await Watchdog.start();
    expect(second.pid).not.toBe(pid);
    expect(existsSync(path)).toBe(true);
    await first[Symbol.asyncDispose]();
    expect(existsSync(path)).toBe(false);
  });

  test('does not keep the lab alive, and cleans up after it', async () => {
    const path = join(scratch, 'raft-lab-forgotten');
    await mkdir(path);
    const script = `const { Watchdog } = await import(process.argv[1]);
      const watchdog = await Watchdog.start();
      watchdog.guard({ kind: 'directory', path: process.argv[2] });
      console.log(watchdog.pid);`;
    const module = new URL('./watchdog.ts', import.meta.url).href;
    const { stdout } = await promisify(execFile)(process.execPath, ['-e', script, module, path]);
    await eventually(() => expect(livingProcesses().map(({ pid }) => pid)).not.toContain(Number(stdout)));
    expect(existsSync(path)).toBe(false);
  });

  test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)('survives %s', async (signal) => {
    const directory = join(scratch, 'raft-lab-signalled');
    await mkdir(directory);
    const watchdog = await Watchdog.start();
    watchdog.guard({ kind: 'directory', path: directory });
    const { pid } = watchdog;
    if (pid === undefined) throw new Error('the watchdog was not started');
    await eventually(async () => {
      // Wait until the handler is installed. `SigCgt` lists the signals that a process catches.
      const status = await readFile(`/proc/${pid}/status`, 'utf8');
      const caught = BigInt(`0x${/SigCgt:\s*(\w+)/.exec(status)?.[1] ?? '0'}`);
      const number = { SIGHUP: 1n, SIGINT: 2n, SIGTERM: 15n }[signal];
      expect(caught & (1n << (number - 1n))).not.toBe(0n);
    });
    process.kill(pid, signal);
    expect(existsSync(directory)).toBe(true);
    await watchdog[Symbol.asyncDispose]();
    expect(existsSync(directory)).toBe(false);
    expect(watchdog.pid).toBe(pid);
  });
});

describe('cleanup', () => {
  const sleeper = async (variable?: string): Promise<number> => {
    const [name = '', value = ''] = variable?.split('=') ?? [];
    const env = variable === undefined ? {} : { [name]: value };
    const child = spawn('/bin/sleep', ['600'], { detached: true, stdio: 'ignore', env });
    await once(child, 'spawn');
    return child.pid ?? 0;
  };
  const isRunning = (pid: number) => livingProcesses().some((process) => process.pid === pid);

  test('kills a process group, but not one that has reused its pid', async () => {
    const pid = await sleeper();
    const group = processGroupOf(pid);
    const reusedPid = { kind: 'process-group', ...group, startTime: group.startTime - 1 } as const;
    expect(await clear([reusedPid])).toEqual([]);
    expect(isRunning(pid)).toBe(true);
    expect(await clear([{ kind: 'process-group', ...group }])).toEqual([]);
    expect(isRunning(pid)).toBe(false);
  });

  test('kills only the processes with the given environment variable', async () => {
    const marked = await sleeper('RAFT_LAB_MARK=mine');
    const other = await sleeper('RAFT_LAB_MARK=mine-not');
    await clear([{ kind: 'environment', variable: 'RAFT_LAB_MARK=mine' }]);
    expect([isRunning(marked), isRunning(other)]).toEqual([false, true]);
    await clear([{ kind: 'process-group', pid: other, startTime: readStat(other)?.startTime ?? 0 }]);
  });

  test('refuses to remove directories that are not a run’s, and continues after errors', async () => {
    const precious = join(scratch, 'precious');
    const own = join(scratch, 'raft-lab-own');
    await mkdir(precious);
    await mkdir(own);
    await writeFile(join(own, 'file'), 'content');
    const failures = await clear([
      { kind: 'directory', path: precious },
      { kind: 'directory', path: join(own, '..', '..', '..', 'etc', 'raft-lab-x') },
      { kind: 'command', argv: ['/bin/false'] },
      { kind: 'command', argv: ['/no/such/program'] },
      { kind: 'directory', path: own },
    ]);
    expect(failures.map(({ message }) => message)).toEqual([
      expect.stringContaining('Command failed: /bin/false'),
      expect.stringContaining('/no/such/program'),
      expect.stringContaining('refused to remove'),
      expect.stringContaining('refused to remove'),
    ]);
    expect(existsSync(precious)).toBe(true);
    expect(existsSync(own)).toBe(false);
  });
});
