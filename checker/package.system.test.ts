/**
 * Tests the published package: built, packed, installed into an empty project, and used as the README shows.
 * @background
 */
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';

const home = import.meta.dirname;
const compiler = join(home, '..', 'node_modules', 'typescript-native', 'bin', 'tsc');

let directory: string;
let project: string;
let packed: readonly string[];
let tarball: string;

function run(command: string, argv: readonly string[], cwd: string): string {
  const { stdout, stderr, status } = spawnSync(command, argv, { cwd, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${argv.join(' ')} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'porcupine-package-'));
  const staged = join(directory, 'staged');
  const leftOut = ['node_modules', 'dist'];
  cpSync(home, staged, { recursive: true, filter: (source) => !leftOut.includes(basename(source)) });
  // Build into the staging folder, so that no stale build output is packed.
  run(process.execPath, [join(home, 'build.mjs'), join(staged, 'dist')], home);
  const [pack] = JSON.parse(
    run('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', directory], staged),
  ) as readonly { readonly filename: string; readonly files: readonly { readonly path: string }[] }[];
  packed = pack?.files.map(({ path }) => path) ?? [];
  project = join(directory, 'project');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{"private": true, "type": "module"}');
  tarball = join(directory, pack?.filename ?? '');
  run('npm', ['install', '--offline', '--ignore-scripts', '--no-audit', '--no-fund', tarball], project);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('the package', () => {
  test('contains the build, the sources and the docs, but no tests', () => {
    expect(packed).toEqual(
      expect.arrayContaining([
        'README.md',
        'dist/index.js',
        'dist/index.d.ts',
        'index.ts',
        'docs/theorem.md',
      ]),
    );
    expect(packed.filter((path) => /test|tsbuildinfo/.test(path))).toEqual([]);
  });

  test('has no dependencies', () => {
    const lock = JSON.parse(readFileSync(join(project, 'package-lock.json'), 'utf8')) as { packages: object };
    expect(Object.keys(lock.packages)).toEqual(['', 'node_modules/porcupine-ts']);
  });

  test('passes publint', async () => {
    const { buffer } = new Uint8Array(readFileSync(tarball));
    const { messages, pkg } = await publint({ pack: { tarball: buffer }, strict: true });
    expect(messages.map((message) => formatMessage(message, pkg, { color: false }))).toEqual([]);
  });

  test('has types that resolve wherever it can be imported or required', async () => {
    const checked = await checkPackage(createPackageFromTarballData(new Uint8Array(readFileSync(tarball))));
    if (!checked.types) throw new Error('Missing type declarations.');
    expect(Object.keys(checked.entrypoints)).toEqual(['.', './workers']);
    // Two problems are expected for `./workers`: it is ESM only, and old module resolvers that ignore the
    // "exports" field cannot find it.
    const isMeant = (problem: object) =>
      'entrypoint' in problem &&
      problem.entrypoint === './workers' &&
      'resolutionKind' in problem &&
      ['node10', 'node16-cjs'].includes(String(problem.resolutionKind));
    expect(checked.problems.filter((problem) => !isMeant(problem))).toEqual([]);
    const found = Object.values(checked.entrypoints).flatMap(({ resolutions }) =>
      [resolutions['node16-esm'], resolutions.bundler].map(({ resolution }) => resolution?.isTypeScript),
    );
    expect(found).toEqual([true, true, true, true]);
  });

  test('runs the first example of README, which also type-checks there', () => {
    const [, code = '', output = ''] =
      /```ts\n(.*?)```\n\n```text\n(.*?)```/s.exec(readFileSync(join(home, 'README.md'), 'utf8')) ?? [];
    writeFileSync(join(project, 'example.ts'), code);
    expect(run(process.execPath, ['example.ts'], project)).toBe(output);
    const types = join(project, 'node_modules', '@types');
    symlinkSync(join(home, '..', 'node_modules', '@types'), types);
    const options = ['--noEmit', '--strict', '--module', 'nodenext', '--target', 'es2024', '--lib', 'es2024'];
    expect(run(process.execPath, [compiler, ...options, '--types', 'node', 'example.ts'], project)).toBe('');
  });
});

describe('the installed package', () => {
  const runCode = (name: string, code: string) => {
    writeFileSync(join(project, name), code);
    return run(process.execPath, [name], project);
  };

  test('checks, explains and visualizes a history', () => {
    const code = `
      import { checkOperationsVerbose, register, visualizeHistory } from 'porcupine-ts';
      const model = register({ initial: 0 });
      const key = 'x';
      const history = [
        { id: 1, process: 1, input: { f: 'write', key, value: 7 }, output: {}, call: 0, return: 1, outcome: 'ok' },
        { id: 2, process: 2, input: { f: 'read', key }, output: { value: 0 }, call: 2, return: 3, outcome: 'ok' },
      ];
      const result = checkOperationsVerbose(model, history);
      const [{ violation, prefix }] = result.partitions;
      console.log(violation.anomaly, violation.core, prefix.order, visualizeHistory({ model, history, result }).slice(0, 15));
    `;
    expect(runCode('draws.js', code)).toBe('stale read [ 1, 2 ] [ 1 ] <!doctype html>\n');
  });

  test('can be required', () => {
    const code = `
      const { checkOperations, register } = require('porcupine-ts');
      console.log(checkOperations(register({ initial: 0 }), []).verdict);
    `;
    expect(runCode('required.cjs', code)).toBe('linearizable\n');
  });

  test('searches on threads', () => {
    const code = `
      import { checkOperationsInWorkers } from 'porcupine-ts/workers';
      const history = ['a', 'b'].flatMap((key, place) => Array.from({ length: 2_000 }, (_, index) => ({
        id: place * 10_000 + index, process: place, outcome: 'ok', call: index * 2, return: index * 2 + 1, output: {},
        input: { f: index % 2 === 0 ? 'enqueue' : 'dequeue', key, value: 'v' },
      })).map((each) => (each.input.f === 'dequeue' ? { ...each, output: { value: 'v' } } : each)));
      const { verdict, partitions } = await checkOperationsInWorkers({ module: 'porcupine-ts', export: 'queue' }, history, { threads: 2, stepsAtOnce: 0 });
      console.log(verdict, partitions.length);
    `;
    expect(runCode('threads.js', code)).toBe('linearizable 2\n');
  });

  test('installs its command', () => {
    const bin = join(project, 'node_modules', '.bin', 'porcupine-ts');
    const events = ['invoke', 'ok'].map((type) =>
      JSON.stringify({ process: 1, type, f: 'write', key: 'x', value: 'a' }),
    );
    writeFileSync(join(project, 'history.jsonl'), events.join('\n'));
    const argv = ['check', 'history.jsonl', '--model', 'register', '--html', 'picture.html'];
    expect(run(process.execPath, [bin, ...argv], project)).toBe('linearizable\n');
    expect(run(bin, ['--help'], project)).toMatch(/^porcupine-ts check FILE/);
  });
});
