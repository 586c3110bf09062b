import { expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import {
  chmod,
  copyFile,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeAsRoot } from '../hosts/testdata/as-root.ts';
import { EchoClient } from '../hosts/testdata/echo-client.ts';
import { eventually } from '../support/testing/eventually.ts';
import { giveToSandboxUser, killUser, sandboxUserOf } from './sandbox-user.ts';
import { createProcessCluster } from '../hosts/process/process-cluster.ts';
import { livingProcesses, realUserOf } from './proc.ts';
import { saveSandboxSettings, strictSettings } from './sandbox/sandbox.ts';
import { optionsOf } from '../hosts/testdata/options.ts';

test('refuses to kill the processes of a real user', async () => {
  await expect(killUser({ uid: 0 })).rejects.toThrow('refused to kill');
});

const unconfined = { ...strictSettings, isConfined: false };

describeAsRoot('a sandbox user, without the rest of the sandbox', () => {
  test('owns the folder, but not the targets of its symlinks', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-user-test-'));
    try {
      const folder = join(directory, 'copy');
      await mkdir(join(folder, 'src'), { recursive: true });
      await writeFile(join(folder, 'src', 'main'), '');
      await writeFile(join(directory, 'outside'), '');
      await mkdir(join(directory, 'others'));
      await writeFile(join(directory, 'others', 'file'), '');
      await symlink('../outside', join(folder, 'link'));
      await symlink('../others', join(folder, 'folder-link'));
      const user = await giveToSandboxUser(folder);
      expect(await sandboxUserOf(folder)).toEqual(user);
      expect(await stat(join(folder, 'src', 'main'))).toMatchObject(user);
      expect(await stat(join(directory, 'outside'))).toMatchObject({ uid: 0 });
      expect(await stat(join(directory, 'others', 'file'))).toMatchObject({ uid: 0 });
      expect((await stat(folder)).mode & 0o777).toBe(0o700);
      expect(await sandboxUserOf(directory)).toBeUndefined();
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('has all its processes killed, including detached ones that keep respawning', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-user-test-'));
    try {
      const user = await giveToSandboxUser(directory);
      const respawn = 'i=0; while [ $i -lt 2000 ]; do i=$((i+1)); (sleep 0.01; : > alive) & wait; done';
      await writeFile(
        join(directory, 'hide.sh'),
        `env -i /usr/bin/setsid /bin/sh -c '${respawn}' &\nsleep 600 &\n`,
      );
      spawn('/bin/sh', ['hide.sh'], { cwd: directory, stdio: 'ignore', ...user });
      await eventually(() => readFile(join(directory, 'alive')));
      const running = () => livingProcesses().filter(({ pid }) => realUserOf(pid) === user.uid);
      expect(running().length).toBeGreaterThan(1);
      await killUser(user);
      expect(running()).toEqual([]);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('runs the nodes in its folder, owns their data directories, and leaves no process behind', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-user-test-'));
    try {
      await chmod(directory, 0o711);
      const folder = join(directory, 'copy');
      await copyEchoNode(folder);
      await saveSandboxSettings(directory, unconfined);
      const hide =
        'env -i setsid sleep 600 & : > "$RAFT_DATA/mine"; echo "$HOME" > home; echo > ../outside; exec ./node echo.mjs';
      const user = await giveToSandboxUser(folder);
      const running = () => livingProcesses().filter(({ pid }) => realUserOf(pid) === user.uid);
      {
        await using cluster = await createProcessCluster({
          runId: `own-user-${process.pid}`,
          source: { kind: 'command', argv: ['/bin/sh', '-c', hide], directory: folder },
          ...optionsOf('n1'),
          logDirectory: directory,
        });
        await cluster.start('n1');
        const { RAFT_DATA: data = '' } = await new EchoClient(cluster).environment('n1');
        expect(await readFile(join(folder, 'home'), 'utf8')).toBe(`${folder}\n`);
        expect(await stat(join(data, 'mine'))).toMatchObject(user);
        expect(await readdir(directory)).not.toContain('outside');
        expect(running()).toHaveLength(2);
        await cluster.kill('n1');
        expect(running()).toEqual([]);
        await cluster.wipe('n1');
        expect(await readdir(data)).toEqual([]);
      }
      expect(running()).toEqual([]);
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('keeps the nodes of one cluster running when another cluster in the same folder is disposed of', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-user-test-'));
    try {
      await chmod(directory, 0o711);
      const folder = join(directory, 'copy');
      await copyEchoNode(folder);
      await saveSandboxSettings(directory, unconfined);
      const user = await giveToSandboxUser(folder);
      const open = (name: string) =>
        createProcessCluster({
          runId: `own-user-${name}-${process.pid}`,
          source: { kind: 'command', argv: ['./node', 'echo.mjs'], directory: folder },
          ...optionsOf('n1'),
          logDirectory: directory,
        });
      {
        await using staying = await open('staying');
        {
          await using going = await open('going');
          await Promise.all([staying.start('n1'), going.start('n1')]);
        }
        expect(await new EchoClient(staying).environment('n1')).toMatchObject({ RAFT_ID: 'n1' });
      }
      expect(livingProcesses().filter(({ pid }) => realUserOf(pid) === user.uid)).toEqual([]);
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});

/**
 * Copies the test node `echo-node.mjs` and the Node.js binary into `folder`, because a sandbox user cannot
 * access the originals.
 */
async function copyEchoNode(folder: string): Promise<void> {
  await mkdir(folder);
  await copyFile(process.execPath, join(folder, 'node'));
  await copyFile(join(import.meta.dirname, '../hosts/testdata/echo-node.mjs'), join(folder, 'echo.mjs'));
}
