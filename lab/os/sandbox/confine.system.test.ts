/** Runs builds in the real sandbox, and checks what they can reach. Every target is one that this file sets up. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { buildLimits } from '../../hosts/build-watch.ts';
import { limitedCommand } from '../../hosts/project/limited-command.ts';
import { giveToSandboxUser, isRoot } from '../sandbox-user.ts';
import { sandboxFor, withGrants, type Sandbox } from './sandbox.ts';

const top = mkdtempSync(join(tmpdir(), 'raft-lab-confine-'));
const copy = join(top, 'work/ben');
const path = process.env.PATH;
let sandbox: Sandbox;

function write(file: string, text = 'private\n'): void {
  mkdirSync(dirname(join(top, file)), { recursive: true });
  writeFileSync(join(top, file), text, { mode: 0o755 });
}

beforeAll(async () => {
  chmodSync(top, 0o755);
  for (const file of ['notes.txt', 'work/ada/raft.py', 'work/ben/raft.py']) write(file);
  if (isRoot()) await giveToSandboxUser(copy);
  sandbox = await sandboxFor(copy);
});
afterEach(() => {
  process.env.PATH = path;
  delete process.env.COURSE_SETTING;
});
afterAll(() => rmSync(top, { recursive: true }));

const run = (line: string, changes: Partial<Sandbox> = {}, limits = buildLimits) =>
  limitedCommand(line, withGrants(sandbox, changes), limits, new AbortController().signal);

test('a build sees its own copy, and no file beside it', async () => {
  const { output } = await run(`find ${top} -type f; rm -f ${top}/notes.txt`);
  expect(output).toBe(`${copy}/raft.py\n`);
  expect(existsSync(join(top, 'notes.txt'))).toBe(true);
  expect((await run(`find ${top} -name notes.txt 2>/dev/null`, { isConfined: false })).output).toContain(
    'notes',
  );
});

test.each([true, false])('a build inherits only listed variables (confined: %s)', async (isConfined) => {
  process.env.COURSE_SETTING = 'made-up';
  const { output } = await run('env; cat /proc/$PPID/environ 2>/dev/null', { isConfined });
  expect(output).toContain('PATH=');
  expect(output).not.toContain('made-up');
});

test("a build sees none of the grader's processes", async () => {
  const child = spawn('sleep', ['86399']);
  try {
    const line = 'cat /proc/[0-9]*/cmdline 2>/dev/null | grep -ac "8639[9]"';
    expect((await run(line, { isConfined: false })).output).toBe('1\n');
    expect((await run(line)).output).toBe('0\n');
  } finally {
    child.kill();
  }
});

test('a build reaches no server of this machine, unless it keeps the network', async () => {
  await using server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const line = `bash -c ': </dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}'`;
  expect((await run(line)).output).toContain('refused');
  expect((await run(line, { keepsNetwork: true })).problem).toBeUndefined();
});

test('a failed build says whether it has tried the network', async () => {
  expect(await run('getent hosts packages.invalid')).toMatchObject({ lackedNetwork: true });
  expect(await run('getent ahostsv4 localhost; exit 1')).not.toHaveProperty('lackedNetwork');
  expect(await run('getent hosts packages.invalid; true')).not.toHaveProperty('lackedNetwork');
});

test('a toolchain on the PATH works, and the private files beside it stay hidden', async () => {
  write('home/.tool/bin/tool', `#!/bin/sh\ncat ${top}/home/.tool/lib/greeting\n`);
  write('home/.tool/lib/greeting', 'hello\n');
  write('home/.tool/credentials');
  write('home/.versions/1.0/bin/linked', '#!/bin/sh\necho linked\n');
  symlinkSync('../../.versions/1.0/bin/linked', join(top, 'home/.tool/bin/linked'));
  process.env.PATH = `${top}/home/.tool/bin:${path}`;
  expect((await run(`tool; linked; ls ${top}/home/.tool`)).output).toBe('hello\nlinked\nbin\nlib\n');
  expect((await run(`touch ${top}/home/.tool/bin/tool`)).problem).toBeDefined();
});

test('changes to a private copy end with the command', async () => {
  expect((await run('echo more >>raft.py; cat raft.py', { hasPrivateCopy: true })).output).toBe(
    'private\nmore\n',
  );
  expect((await run('cat raft.py')).output).toBe('private\n');
});

test.each([
  ['several processes', 'for _ in 1 2 3 4; do (head -c 130M /dev/zero; sleep 30) | tail & done; sleep 30'],
  ['a private copy', 'head -c 500M /dev/zero >large; sleep 30'],
])('the memory of %s counts towards one limit', async (_, line) => {
  const { problem } = await run(
    line,
    { hasPrivateCopy: true },
    { ...buildLimits, memoryBytes: 400 * 2 ** 20 },
  );
  expect(problem).toContain('400 MiB');
});

test('too many processes end the sandbox', async () => {
  const { problem } = await run(
    'for _ in $(seq 20); do sleep 30 & done; wait',
    {},
    { ...buildLimits, processes: 10 },
  );
  expect(problem).toContain('10 processes');
});

test("a relative folder in the grader's PATH does not let a submission replace the sandbox", async () => {
  write('work/ben/bwrap', '#!/bin/sh\necho replaced; echo prepared >&3\n');
  process.env.PATH = `:.:${path}`;
  process.env.LD_LIBRARY_PATH = '/usr/lib:';
  try {
    expect((await run('echo "$LD_LIBRARY_PATH"')).output).toBe('/usr/lib\n');
  } finally {
    delete process.env.LD_LIBRARY_PATH;
    rmSync(join(copy, 'bwrap'));
  }
});
