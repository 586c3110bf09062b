/** The control for an arbitrary command: a script that is executed from its copy, and a program in each toolchain in use. */
import { writeFileSync } from 'node:fs';
import { glob } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { parseArgsStringToArgv } from 'string-argv';
import { listed } from '../../../../check/format.ts';
import type { Manifest } from '../../../../formats/manifest.ts';
import { toolchains, type Toolchain } from '../../../../hosts/project/toolchains.ts';
import { readSource } from '../../../sources/starters.ts';
import type { ControlSubmission } from './control-submission.ts';

/** The smallest program of a toolchain. */
interface EmptyProgram extends Pick<Toolchain, 'name' | 'programs'> {
  /** The files of a submission that this toolchain builds or runs, as a glob. */
  readonly reads: string;
  readonly file: string;
  readonly text: string;
  readonly build?: string;
  readonly run: string;
}

const emptyPrograms: readonly EmptyProgram[] = [
  {
    name: 'C',
    programs: /^(?:cc|gcc|clang|c?make)$/,
    reads: '*.c',
    file: 'empty.c',
    text: '#include <stdio.h>\nint main(void) { return 0; }',
    build: 'cc -o empty-c empty.c',
    run: './empty-c',
  },
  {
    name: 'C++',
    programs: /^(?:(?:c|g|clang)\+\+|c?make)$/,
    reads: '*.{cc,cpp,cxx}',
    file: 'empty.cpp',
    text: '#include <string>\nint main() {}',
    build: 'c++ -o empty-cpp empty.cpp',
    run: './empty-cpp',
  },
  {
    ...toolchains.go,
    reads: '*.go',
    file: 'empty.go',
    text: 'package main\nfunc main() {}',
    build: 'go build -o empty-go empty.go',
    run: './empty-go',
  },
  {
    ...toolchains.java,
    reads: '*.{java,class,jar}',
    file: 'Empty.java',
    text: 'class Empty { public static void main(String[] arguments) {} }',
    build: 'javac Empty.java',
    run: 'java -cp . Empty',
  },
  { ...toolchains.python, reads: '*.py', file: 'empty.py', text: 'import socket', run: 'python3 empty.py' },
  {
    ...toolchains.rust,
    reads: '*.rs',
    file: 'empty.rs',
    text: 'fn main() {}',
    build: 'rustc -o empty-rust empty.rs',
    run: './empty-rust',
  },
  { ...toolchains.typescript, reads: '*.{,c,m}{js,ts}', file: 'empty.js', text: '', run: 'node empty.js' },
];

const prints = 'The control has started.';
const scriptsMax = 50;
const controlShell = '/bin/sh';
/** Captures an absolute path, or a name that `env` looks up. A relative path is a file of the submission. */
const shebang = /^#![ \t]*(?:\/[\w/]*\/env[ \t]+(?:-S[ \t]*)?(\w[\w.+-]*)|(\/[\w./+-]+))(?!\S)/;

/** @param folder has the submission's files */
export async function programControl(manifest: Manifest, folder: string): Promise<ControlSubmission> {
  const used = await usedBy(manifest, folder);
  const interpreter = await interpreterOf(manifest, folder);
  const others = interpreter === undefined || interpreter === controlShell ? [] : [interpreter];
  const names = [...used.map(({ name }) => name), ...others];
  // Many runtimes resolve their own folder, which needs access to all folders above it.
  const start = ['cd "$PWD"', ': >"$RAFT_DATA/state"', ...used.map(({ run }) => run), `echo ${prints}`];
  const build = [
    ...others.map((program) => `type ${program}`),
    'cp start.sh start',
    'chmod +x start',
    ...used.flatMap((each) => each.build ?? []),
  ];
  return {
    name: names.length === 0 ? 'a shell script' : `an empty program for ${listed(names)}`,
    manifest: { name: 'control', build: build.join(' && '), command: './start' },
    prints,
    write(source) {
      writeFileSync(join(source, 'start.sh'), [`#!${controlShell} -e`, ...start, ''].join('\n'));
      for (const { file, text } of used) writeFileSync(join(source, file), `${text}\n`);
    },
  };
}

/** Returns the interpreter that the machine must have for the command to start, if that is a script. */
async function interpreterOf({ command = '' }: Manifest, folder: string): Promise<string | undefined> {
  const [program] = typeof command === 'string' ? parseArgsStringToArgv(command) : command;
  const script = program === undefined ? undefined : await readSource(folder, program);
  const [, name, path] = shebang.exec(script ?? '') ?? [];
  return name ?? path;
}

/**
 * A toolchain is in use if the commands or their scripts name it, and the submission has files for it. A name alone
 * could be any word, as in `cc -o node`.
 */
async function usedBy({ build = '', command = '' }: Manifest, folder: string): Promise<EmptyProgram[]> {
  const words = wordsOf([build, command].flat().join(' '));
  const scripts = await Promise.all(
    [...words.slice(0, scriptsMax), 'Makefile', 'makefile'].map((path) => readSource(folder, path)),
  );
  const names = [...words, ...wordsOf(scripts.join(' '))].map((word) => basename(word));
  const used = [];
  for (const program of emptyPrograms)
    if (names.some((name) => program.programs.test(name)) && (await hasFile(folder, program.reads)))
      used.push(program);
  return used;
}

function wordsOf(text: string): string[] {
  return [...new Set(text.match(/[\w./+-]+/g))];
}

async function hasFile(folder: string, pattern: string): Promise<boolean> {
  return (await glob(`**/${pattern}`, { cwd: folder }).next()).done !== true;
}
