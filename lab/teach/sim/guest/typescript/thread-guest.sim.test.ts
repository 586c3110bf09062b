/** Compares a TypeScript starter in this thread with the same starter in its own process. */
import { appendFile, cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { manifestSchema } from '../../../../formats/manifest.ts';
import { startersFolder } from '../../../sources/starters.ts';
import { buildGuest, writeSolution } from '../../../tutorial/testing/solution.ts';
import { programCluster } from '../../program/program-cluster.ts';
import { realConditions } from '../../../../sim/world/conditions.ts';
import { openGuestProcess } from '../guest-process.ts';
import { GuestEnded, type Guest, type GuestCommand } from '../guest.ts';
import { openGuest } from '../open-guest.ts';
import { linesIn } from '../stack-lines.ts';
import { ThreadGuest } from './thread-guest.ts';
import { threadScript } from './thread-script.ts';

const starter = join(startersFolder, 'typescript');
const manifest = manifestSchema.parse(JSON.parse(await readFile(join(starter, 'raft-lab.json'), 'utf8')));
const root = await mkdtemp(join(tmpdir(), 'raft-lab-thread-'));
afterAll(() => rm(root, { recursive: true, force: true }));

async function commandOf(folder: string): Promise<GuestCommand> {
  const { launch } = structuredClone((await buildGuest(folder)).program);
  if (typeof launch === 'function' || launch.script === undefined)
    throw new Error('the starter needs a process');
  return launch;
}

/** Returns a raft.ts that counts its ticks, and has these statements on line 3. */
const raftWith = (statements: string): string =>
  `let ticks: number = 0;\nexport class Raft { tick() { console.log(++ticks, Math.random());\n${statements}\n} }\n`;

async function starterWith(statements: string): Promise<GuestCommand> {
  const folder = await mkdtemp(join(root, 'starter-'));
  await cp(starter, folder, { recursive: true });
  await writeFile(join(folder, 'raft.ts'), raftWith(statements));
  return commandOf(folder);
}

function onlyInThread({ script = '', directory }: GuestCommand): Guest {
  const openProcess = (): never => {
    throw new Error('the node has left the thread');
  };
  return new ThreadGuest({ script, directory, openProcess, eventMsMax: Infinity });
}

function threeTicks(guest: Guest): { printed: string; ended?: GuestEnded['how'] } {
  const start = { event: 'start', now: 0, id: 'n1', electionMs: [1, 2], seed: 7, journal: [] };
  let printed = '';
  try {
    for (const event of [start, ...[10, 20, 30].map((now) => ({ event: 'tick', now }))])
      guest.exchange(JSON.stringify(event), (text) => (printed += text));
    return { printed };
  } catch (error) {
    if (!(error instanceof GuestEnded)) throw error;
    return { printed, ended: error.how };
  } finally {
    guest.close();
  }
}

test('the solution has the same digest and source lines', async () => {
  const folder = join(root, 'solution');
  const { source: text } = await writeSolution('typescript', folder);
  const command = await commandOf(folder);
  const nodes = ['n1', 'n2', 'n3'];
  const observe = async (launch: GuestCommand | (() => Guest)) => {
    await using cluster = programCluster({
      ...{ nodes, voters: nodes, heartbeatMs: 50, electionMs: [150, 300] as const, snapshotEntries: 100 },
      ...{ seed: 1, conditions: realConditions, recordsStacks: true },
      program: { launch, sources: [{ path: 'raft.ts', text }] },
    });
    await Promise.all(nodes.map((node) => cluster.start(node)));
    await cluster.clock.sleep(600);
    return { digest: cluster.observed.digest.hash, events: cluster.observed.events };
  };
  const inThread = await observe(() => onlyInThread(command));
  expect(inThread.events.flatMap(({ lines }) => lines).length).toBeGreaterThan(100);
  expect(inThread).toEqual(await observe({ ...command, script: undefined }));
});

test('each incarnation starts afresh, and prints as a process does', async () => {
  const command = await starterWith(
    "console.error('%d é', ticks, this, [1].map((a) => ({ a }))); console.table([1]);",
  );
  const expected = threeTicks(openGuestProcess(command));
  expect(expected).toEqual({ printed: expect.stringContaining('3 é Raft {} [ { a: 1 } ]') });
  expect([threeTicks(onlyInThread(command)), threeTicks(onlyInThread(command))]).toEqual([
    expected,
    expected,
  ]);
});

test('a new build runs the saved file', async () => {
  const command = await starterWith("console.log('old');");
  expect(threeTicks(onlyInThread(command)).printed).toContain('old');
  await writeFile(join(command.directory, 'raft.ts'), raftWith("console.log('new');"));
  expect(threeTicks(onlyInThread(await commandOf(command.directory))).printed).toContain('new');
});

test('an exception has the output of a process', async () => {
  const launch = await starterWith("if (ticks === 2) throw new RangeError('term');");
  const result = threeTicks(openGuest({ launch }));
  expect(result).toEqual({ printed: expect.stringContaining('RangeError: term'), ended: { code: 1 } });
  expect(result).toEqual(threeTicks(openGuestProcess(launch)));
});

test('an endless loop has its line', async () => {
  const launch = await starterWith('while (ticks === 2);');
  const { ended = { stack: '' } } = threeTicks(openGuest({ launch }));
  const [innermost] = linesIn('stack' in ended ? ended.stack : '', [{ path: 'raft.ts', text: '' }]);
  expect(innermost).toEqual({ file: 'raft.ts', line: 3 });
});

test.each([
  ['a loop that catches errors', 'try { for (;;); } catch {}'],
  ['a loop that allocates', 'for (let log = [{}]; ; ) log = [...log, ...log];'],
  ['a recursion', 'const f = (n: number): number => n && f(n - 1) + f(n - 1); f(99);'],
  ['a recursion that catches errors', 'function f() { try { f(); } catch { f(); } } f();'],
  ['a print with the mark of a response', "console.log('\\x1e');"],
])('the process gets every event after %s', async (_, statements) => {
  const { script = '', directory } = await starterWith(`if (ticks === 2) { ${statements} }`);
  const times: number[] = [];
  const exchange = (event: string): string => {
    times.push((JSON.parse(event) as { now: number }).now);
    return '{"effects":[]}';
  };
  threeTicks(
    new ThreadGuest({ script, directory, openProcess: () => ({ exchange, close: () => undefined }) }),
  );
  expect(times).toEqual([0, 10, 20, 30]);
});

test.each([
  ['raft.ts', 'process.exit(3);'],
  ['raft.ts', 'const all = { globalThis };'],
  ['raft.ts', "import './log.ts';"],
  ['raft.ts', "import './plumbing/missing.ts';"],
  ['raft.ts', "import assert from 'node:assert';"],
  ['raft.ts', "import('node:fs');"],
  ['raft.ts', 'class Log { async append() {} }'],
  ['raft.ts', 'Array.prototype.last = 1;'],
  ['raft.ts', 'JSON.parse = String;'],
  ['raft.ts', '/(a+)+b/.test(String(ticks));'],
  ['raft.ts', 'enum Role { Leader }'],
  ['plumbing/batch.ts', "console.log('edited');"],
  ['simulation/main.ts', "console.log('edited');"],
])('a starter keeps its process if %s has: %s', async (file, line) => {
  const command = await starterWith('');
  await appendFile(join(command.directory, file), line);
  expect(await threadScript(command, manifest)).toBeUndefined();
});

test('a starter keeps its process with another command, environment or type of module', async () => {
  const command = await starterWith('');
  const simulation = { command: 'node other.ts', sources: ['raft.ts'] };
  expect(await threadScript(command, manifest)).toBe(command.script);
  expect(await threadScript(command, { ...manifest, simulation })).toBeUndefined();
  expect(await threadScript({ ...command, env: { NODE_OPTIONS: '--no-opt' } }, manifest)).toBeUndefined();
  const file = join(command.directory, 'package.json');
  await writeFile(file, (await readFile(file, 'utf8')).replace('module', 'commonjs'));
  expect(await threadScript(command, manifest)).toBeUndefined();
});
