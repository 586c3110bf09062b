import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { buildLimits, type BuildLimits } from '../../build-watch.ts';
import { eventually } from '../../../support/testing/eventually.ts';
import { requireEngine } from '../engine.ts';
import { describeWithEngine } from '../testing/test-engine.ts';
import { hasImage } from './pull-image.ts';
import { buildSubmissionImage } from './submission-image.ts';

const containerCases = await describeWithEngine();

containerCases('the image of a submission', (echoImage) => {
  let directory: string;
  const made: string[] = [];
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-image-'));
    await writeFile(join(directory, 'node.txt'), 'a node');
  });
  afterAll(async () => {
    for (const tag of made) await (await requireEngine()).getImage(tag).remove();
    await rm(directory, { recursive: true, force: true });
  });

  async function build(
    dockerfile: string,
    { signal = new AbortController().signal, ...limits }: Partial<BuildLimits & { signal: AbortSignal }> = {},
  ) {
    const tag = `raft-lab/submission-test:${randomBytes(6).toString('hex')}`;
    await writeFile(join(directory, 'Dockerfile'), dockerfile);
    const end = await buildSubmissionImage({
      directory,
      dockerfile: 'Dockerfile',
      tag,
      limits: { ...buildLimits, ...limits },
      signal,
    });
    return { tag, ...end };
  }

  test('is built from the submission’s folder', async () => {
    const { tag, problem, output } = await build(`FROM ${echoImage}\nCOPY node.txt /node.txt\n`);
    expect(problem).toBeUndefined();
    made.push(tag);
    expect(output).toContain('COPY node.txt');
    expect(await hasImage(await requireEngine(), tag)).toBe(true);
  });

  test('reports the builder’s error if the build fails', async () => {
    const { tag, problem, output } = await build(`FROM ${echoImage}\nCOPY missing.txt /node.txt\n`);
    expect(problem).toContain('missing.txt');
    expect(output).toContain('COPY missing.txt');
    expect(await hasImage(await requireEngine(), tag)).toBe(false);
  });

  test('is aborted when grading is interrupted', async () => {
    const interrupt = new AbortController();
    interrupt.abort();
    const { problem } = await build(`FROM ${echoImage}\nCOPY node.txt /other.txt\n`, {
      signal: interrupt.signal,
    });
    expect(problem).toBeDefined();
  });

  test('is built without a network', async () => {
    const { problem, output } = await build(`FROM ${echoImage}\nRUN ls /sys/class/net; exit 3\n`);
    expect(problem).toContain('returned a non-zero code: 3');
    expect(output).toMatch(/Running in \w+\s+lo\s/);
  });

  test('is aborted when a command exceeds a limit', async () => {
    const run = (command: string) => `FROM ${echoImage}\nRUN ${command}\n`;
    const flood = await build(run('while :; do echo more and more and more; done'), { outputBytes: 2 ** 17 });
    expect(flood.problem).toMatch(/\b0\.125 MiB/);
    const endless = await build(run('sleep 600'), { timeMs: 3_000 });
    expect(endless.problem).toMatch(/\b3 s$/);
    const large = await build(run('sleep 1; head -c 9000000 /dev/zero > /tmp/large; sleep 600'), {
      diskBytes: 4 * 2 ** 20,
    });
    expect(large.problem).toMatch(/\b4 MiB/);
    // The lab sets this limit after the command has started, which can take seconds on a busy machine.
    const many = await build(
      run('sleep 5; for i in 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9; do sleep 600 & done; exit 0'),
      { processes: 8 },
    );
    expect(many.output).toMatch(/cannot fork/i);
    // The aborted builds must leave no container behind.
    await eventually(async () => {
      const containers = await (await requireEngine()).listContainers({ all: true });
      expect(containers.filter(({ Command }) => /sleep 600|more and more/.test(Command))).toEqual([]);
    });
  });

  test('keeps symlinks as symlinks, and skips pipes and names that are not UTF-8', async () => {
    await symlink('/etc/hostname', join(directory, 'leads-out'));
    await symlink('/dev/zero', join(directory, '.dockerignore'));
    execFileSync('/bin/sh', ['-c', 'mkfifo "$1"', 'sh', join(directory, 'pipe')]);
    await writeFile(Buffer.from(join(directory, 'caf\xe9'), 'latin1'), '');
    const { tag, problem, output } = await build(
      `FROM ${echoImage}\nCOPY . /all/\nRUN ls -l /all/leads-out; ls /all\n`,
    );
    expect(problem).toBeUndefined();
    made.push(tag);
    expect(output).toContain('leads-out -> /etc/hostname');
    // Match only at the start of a line, because a layer's hash may contain "caf".
    expect(output).not.toMatch(/^(pipe|caf)/m);
  });

  test('requires the Dockerfile to be inside the folder', async () => {
    const outside = { directory, dockerfile: '../Dockerfile', tag: 'raft-lab/submission-test:none' };
    const end = await buildSubmissionImage({
      ...outside,
      limits: buildLimits,
      signal: new AbortController().signal,
    });
    expect(end).toEqual({ problem: expect.stringContaining('../Dockerfile'), output: '' });
  });
});
