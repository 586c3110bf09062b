/**
 * Grades submissions through a Redis queue, with several workers on one machine. One worker is killed, one is
 * paused with SIGSTOP, and Redis restarts without its data.
 * @exclusive
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { password, RedisServer } from '../../teach/grade/queue/testdata/redis-server.ts';
import { describeWithRedis } from '../../teach/grade/queue/testdata/with-redis.ts';

const main = join(import.meta.dirname, '../main.ts');

const classOf: Readonly<Record<string, unknown>> = {
  ada: { name: 'Ada', reference: true },
  ben: { name: 'Ben', reference: true },
  eve: { name: 'Eve', command: './node', build: 'echo node.c:1: no such header >&2; exit 2' },
  mal: { name: 'Mal', command: './node', build: `'${process.execPath}' thief.mjs` },
  // This submission's build output contains the absolute path of the build folder. The node therefore starts
  // only if every worker unpacks the build at the same path.
  zoe: {
    name: 'Zoe',
    command: './node',
    build: `printf '#!/bin/sh\\nexec "%s" "%s/node.mjs"\\n' '${process.execPath}' "$PWD" > node && chmod +x node`,
  },
};
const rubric = `version: 1
title: Small class
parts:
  - name: quiet
    says: Serves.
    items:
      - { name: one, points: 2, says: Serves., plan: quiet.yaml, seeds: [1, 2] }
  - name: contract
    says: Responds.
    items:
      - { name: starts, points: 3, says: Starts., contract: [readiness] }
`;

const pausedMs = 30_000;

/**
 * A hostile build script. It searches /proc for the Redis password, and also tries to write to Redis without
 * a password.
 */
const thief = (url: string): string => `
import { readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
const read = (file) => { try { return readFileSync(file, 'latin1'); } catch { return ''; } };
const seen = readdirSync('/proc').flatMap((pid) => [read('/proc/' + pid + '/environ'), read('/proc/' + pid + '/cmdline')]);
const found = seen.filter((text) => text.includes(['test', 'password'].join('-'))).length;
console.log('saw the password ' + found + ' times');
const { hostname, port } = new URL('${url}');
const socket = connect(Number(port), hostname, () => socket.write('SET stolen 1\\r\\n'));
socket.once('data', (reply) => { console.log('Redis replied ' + reply); process.exit(1); });
socket.once('error', (error) => { console.log(error.message); process.exit(1); });
`;

describeWithRedis('grading through a queue', () => {
  let directory: string;
  let redis: RedisServer;
  const children: ChildProcess[] = [];

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-queue-test-'));
    redis = await RedisServer.start();
    await writeClass(directory, classOf, rubric);
    await writeFile(join(directory, 'class/zoe/node.mjs'), 'process.exit(3);\n');
    await writeFile(join(directory, 'class/mal/thief.mjs'), thief(redis.url));
  });
  afterAll(async () => {
    for (const child of children) child.kill('SIGKILL');
    await redis[Symbol.asyncDispose]();
    await rm(directory, { recursive: true, force: true });
  });

  function lab(args: readonly string[]): ChildProcess {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      cwd: directory,
      env: { ...process.env, XDG_STATE_HOME: directory, RAFT_LAB_REDIS_PASSWORD: password },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    children.push(child);
    return child;
  }

  const worker = (name: string): ChildProcess =>
    lab(['grade', '--worker', '--queue', redis.url, '-j', '1', '--name', name]);

  test('grades every job exactly once, although a worker and Redis are killed', async () => {
    const [first, second] = ['w1', 'w2'].map(worker);
    let third: ChildProcess | undefined;
    const grader = lab(['grade', 'class', '--rubric', 'rubric.yaml', '--out', 'out', '--queue', redis.url]);
    let stderr = '';
    let faults: Promise<void> | undefined;
    const injectFaults = async (): Promise<void> => {
      first?.kill('SIGKILL');
      second?.kill('SIGSTOP');
      await redis.end();
      await sleep(1_000);
      await redis.start();
      third = worker('w3');
      await sleep(pausedMs);
      second?.kill('SIGCONT');
    };
    grader.stderr?.on('data', (chunk) => {
      stderr += String(chunk);
      if (stderr.includes('contract:')) faults ??= injectFaults();
    });
    const [exitCode] = (await once(grader, 'close')) as [number | null];
    await faults;
    expect(exitCode === 0 ? '' : stderr).toBe('');
    expect(faults).toBeDefined();

    const grades = parse<Record<string, string>>(await readFile(join(directory, 'out/grades.csv'), 'utf8'), {
      columns: true,
    });
    expect(grades.map(({ submission, score, finished }) => `${submission} ${score} ${finished}`)).toEqual([
      'ada 5 yes',
      'ben 5 yes',
      'eve 0 yes',
      'mal 0 yes',
      'zoe 0 yes',
    ]);
    const journal = (await readFile(join(directory, 'out/journal.jsonl'), 'utf8')).trim().split('\n');
    const decided = journal
      .map((line) => JSON.parse(line) as { submission: string; job: string; outcome?: { verdict: string } })
      .filter(({ outcome }) => outcome !== undefined && outcome.verdict !== 'undecided')
      .map(({ submission, job }) => `${submission} ${job}`);
    expect(new Set(decided).size).toBe(decided.length);
    expect(await readFile(join(directory, 'out/submissions/eve/build.log'), 'utf8')).toContain(
      'no such header',
    );
    expect(await readFile(join(directory, 'out/submissions/mal/build.log'), 'utf8')).toMatch(
      /^saw the password 0 times\n.*ECONNREFUSED/,
    );
    // Zoe's node.mjs exits with code 3. Seeing that code proves that the worker found the script at the
    // absolute path recorded by the build.
    expect(await readFile(join(directory, 'out/submissions/zoe/index.html'), 'utf8')).toContain('code 3');

    third?.kill('SIGTERM');
    if (third !== undefined) await once(third, 'exit');
    expect(third?.exitCode).toBe(0);
  });
});
