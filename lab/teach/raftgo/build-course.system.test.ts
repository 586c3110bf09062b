/**
 * Builds student-style raft.go folders with the installed Go, also unusual ones.
 * @background
 */
import { spawnSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { runConformanceTests } from '../../jest/index.ts';
import { describeWith } from '../../support/testing/test-with.ts';
import { buildCourse } from './build-course.ts';
import { goCaches } from './go-environment.ts';
import { describeMapping, readFieldMap, readMapping } from './mapping.ts';
import { buildLimits } from '../../hosts/build-watch.ts';
import { buildCourseCode } from '../grade/work/sandboxed-builds.ts';
import { writeBridgeInto } from './write-bridge.ts';
import { sampled } from '../../support/testing/sampled.ts';

const sample = join(import.meta.dirname, '../../../examples/mit');
const fullyMapped = { fatal: [], partial: [] };

describeWith('go')('with Go', () => {
  let home: string;
  let folder: string;
  let program: string;
  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'raft-lab-course-test-'));
    folder = join(home, 'my raft');
    program = join(home, 'node');
    await cp(sample, folder, { recursive: true, filter: (path) => path !== join(sample, 'services') });
  });
  afterAll(() => rm(home, { recursive: true, force: true }));

  const change = async (from: string, to: string): Promise<void> => {
    for (const name of await readdir(folder)) {
      const text = await readFile(join(folder, name), 'utf8');
      await writeFile(join(folder, name), text.replaceAll(from, to));
    }
  };

  test('builds a folder without changing it, and recognises its messages', async () => {
    const before = await readdir(folder);
    await buildCourse(folder, program);
    expect(await readMapping(program)).toMatchObject(fullyMapped);
    expect(await readdir(folder)).toEqual(before);
  });

  test('prints a field map for an unrecognised field, which maps it once it is filled in', async () => {
    await change('LastLogTerm', 'Epoch');
    await buildCourse(folder, program);
    const mapping = await readMapping(program);
    expect(mapping.fatal).toEqual([expect.stringContaining('lastLogTerm')]);
    const lines = describeMapping(mapping, {}).split('\n');
    const line = 'RequestVoteArgs.Epoch: TODO # lastLogTerm, from, to, leaderCommit, ignored';
    expect(lines).toContain(line);
    const file = join(home, 'fields.yaml');
    const printed = lines.slice(lines.lastIndexOf('')).join('\n');
    await writeFile(file, printed.replace(line, line.replace('TODO', 'lastLogTerm')));
    await buildCourse(folder, program, { fieldMap: await readFieldMap(file) });
    expect(await readMapping(program)).toMatchObject(fullyMapped);
  });

  test('reports a compile error with the student’s file and line', async () => {
    const text = await readFile(join(folder, 'raft.go'), 'utf8');
    await writeFile(join(folder, 'raft.go'), `${text}\nvar _ = missing\n`);
    const line = text.split('\n').length + 1;
    await expect(buildCourse(folder, program)).rejects.toThrow(
      `my raft/raft.go:${line}:9: undefined: missing`,
    );
  });

  test('a module behind a symbolic link is built', async () => {
    await cp(sample, join(home, 'real/src/raft1'), { recursive: true });
    await writeFile(join(home, 'real/src/go.mod'), 'module 6.5840\n\ngo 1.16\n');
    await symlink('real', join(home, 'link'));
    await expect(buildCourse(join(home, 'link/src/raft1'), program)).resolves.toBeUndefined();
  });

  /** Copies the sample into a module, with further files by their paths in the module. */
  const moduleWith = async (name: string, files: Readonly<Record<string, string>>): Promise<string> => {
    await cp(sample, join(home, name, 'raft1'), { recursive: true });
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(home, name, path)), { recursive: true });
      await writeFile(join(home, name, path), text);
    }
    return join(home, name, 'raft1');
  };

  test("does not blame code that compiles with the course's own labrpc", async () => {
    const raft = await moduleWith('own-labrpc', {
      'go.mod': 'module 6.5840\n\ngo 1.22\n',
      'labrpc/labrpc.go': 'package labrpc\n\ntype ClientEnd struct{ Name string }\n',
    });
    for (const name of await readdir(raft)) await rm(join(raft, name), { recursive: true });
    const write = (field: string) =>
      writeFile(
        join(raft, 'raft.go'),
        `package raft\n\nimport "6.5840/labrpc"\n\nvar _ = labrpc.ClientEnd{}.${field}\n`,
      );
    await write('Name');
    await expect(buildCourse(raft, program)).rejects.toMatchObject({ code: 'environment' });
    await write('Misspelt');
    await expect(buildCourse(raft, program)).rejects.toMatchObject({ code: 'usage' });
  });

  test('builds code without go.mod that uses min, and a type that the student added to labrpc', async () => {
    const raft = await moduleWith('added', {
      'labrpc/labrpc.go': 'package labrpc\n\ntype ClientEnd struct{}\n\ntype Pair struct{ A, B int }\n',
      'raft1/own.go': 'package raft\n\nimport "6.5840/labrpc"\n\nvar _ = min(labrpc.Pair{}.A, 1)\n',
    });
    await expect(buildCourse(raft, program)).resolves.toBeUndefined();
  });

  test('blames the environment for an import with C code in a container on a Mac, and names the import', async () => {
    const raft = await moduleWith('with-c', {
      'go.mod': 'module 6.5840\n\ngo 1.22\n',
      'engine/engine.go': 'package engine\n\nimport "C"\n',
      'raft1/own.go': 'package raft\n\nimport _ "6.5840/engine"\n',
    });
    const { platform } = process;
    const setPlatform = (value: string): void => void Object.defineProperty(process, 'platform', { value });
    setPlatform('darwin');
    await expect(
      buildCourse(raft, program, { runsIn: 'docker' }).finally(() => setPlatform(platform)),
    ).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringContaining('6.5840/engine'),
    });
  });

  describe('in an unusual environment', () => {
    const usual = process.env;
    const GOCACHE = spawnSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).stdout.trim();
    afterEach(() => void (process.env = usual));

    test('uses temporary caches if there is no home folder, also when grading', async () => {
      process.env = { PATH: usual.PATH };
      expect(await goCaches()).toMatchObject({
        GOCACHE: expect.stringContaining(join(tmpdir(), 'raft-lab-go-')),
      });
      // Use the real build cache again, because the build would take a minute with an empty one.
      process.env.GOCACHE = GOCACHE;
      await expect(buildCourse(sample, program)).resolves.toBeUndefined();
      process.env.HOME = '/dev/null';
      const copy = join(home, 'copy');
      await cp(sample, copy, { recursive: true });
      const line = await writeBridgeInto(copy, '.');
      const control = { limits: buildLimits, signal: new AbortController().signal };
      expect(await buildCourseCode(line, copy, control)).toEqual({ problem: undefined, output: '' });
    });

    test('ignores flags stored by go env -w', async () => {
      const GOENV = join(home, 'go.env');
      await writeFile(GOENV, 'GOFLAGS=-race\n');
      process.env = { ...usual, GOENV };
      await expect(buildCourse(sample, program)).resolves.toBeUndefined();
    });

    test.each(sampled([{ GOEXPERIMENT: 'none-such' }, { GOPATH: 'relative' }]))(
      'reports %j as an environment error',
      async (broken) => {
        process.env = { ...usual, ...broken };
        await expect(buildCourse(sample, program)).rejects.toMatchObject({ code: 'environment' });
      },
    );
  });

  test("builds code with a debugging function that takes the tester's config", async () => {
    const files = {
      'config.go': 'import "testing"\n\ntype config struct{ t *testing.T }',
      'util.go': 'func dump(cfg *config) { cfg.t.Log() }',
    };
    const debugged = join(home, 'debugged');
    await cp(sample, debugged, { recursive: true });
    for (const [name, code] of Object.entries(files))
      await writeFile(join(debugged, name), `package raft\n\n${code}\n`);
    await buildCourse(debugged, program);
    expect(await readMapping(program)).toMatchObject(fullyMapped);
  });

  test('runConformanceTests accepts a course folder', async () => {
    expect(await runConformanceTests({ course: sample, only: 'one-vote' })).toPassConformanceTests();
  });

  test('an interrupted build leaves no program behind', async () => {
    const signal = AbortSignal.timeout(100);
    await expect(buildCourse(sample, join(home, 'other'), { signal })).rejects.toMatchObject({
      code: 'interrupted',
    });
    expect(await readdir(home)).not.toContain('other');
  });
});
