/**
 * Writes the lab's files into a copy of a student's folder. The copy is then self-contained, so it can be
 * built in a container or by another user.
 */
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { makeFolder } from '../../support/make-folder.ts';
import { shellWord } from '../../support/shell-word.ts';
import { readCourseFolder, type CourseFolder } from './course-folder.ts';
import { needsC, goSettings, staticWithC } from './go-tool.ts';
import { overlayFor } from './overlay.ts';
import { editRuntimeInShell } from './runtime-edits.ts';
import { wasmBuildFlags, wasmOverlayFor, wasmRuntimeEdits, wasmSettings } from './wasm-overlay.ts';

/** The path of the built program, relative to the copy. */
export const courseProgram = 'raft-lab-course';

export interface BridgeOptions {
  readonly target?: 'linux' | 'wasm';
  readonly select?: ((raft: CourseFolder) => Promise<CourseFolder | undefined>) | undefined;
}

/**
 * Writes the lab's Go files into the copy, and resolves with the shell command that builds the node program.
 * The command needs Go 1.18 or newer.
 * @param copy a copy of the student's folder. It must not contain symlinks, so that nothing outside it is
 * read or written
 * @param folder the folder of `raft.go`, relative to the copy
 * @param target `wasm` builds the module for the simulator instead, which needs Go 1.24
 * @param select returns what to build in place of the student's Raft alone
 * @throws LabError `usage` if the folder has no raft.go for a supported course
 */
export async function writeBridgeInto(
  copy: string,
  folder: string,
  { target = 'linux', select }: BridgeOptions = {},
): Promise<string> {
  const raft = await readCourseFolder(join(copy, folder), copy);
  const course = (await select?.(raft)) ?? raft;
  // Grading does not report the holders of locks, and the standard package `sync` suits all code.
  const { overlay, program } = await (target === 'wasm'
    ? wasmOverlayFor(course, {}, { tracksLocks: false })
    : overlayFor(course, {}));
  for (const [path, text] of overlay) {
    if (text === null) {
      await rm(path, { force: true });
      continue;
    }
    await makeFolder(dirname(path));
    await writeFile(path, text);
  }
  const settings = {
    ...goSettings,
    GOTOOLCHAIN: 'local',
    GOPROXY: 'off',
  };
  const root = relative(copy, course.root);
  const out = join(relative(course.root, copy), courseProgram);
  const go = (env: Readonly<Record<string, string>>, flags: readonly string[]): string =>
    [
      ...['env', ...Object.entries({ ...settings, ...env }).map((setting) => setting.join('='))],
      ...['go', 'build', '-buildvcs=false', '-trimpath', ...flags, '-o', out, program],
    ]
      .map(shellWord)
      .join(' ');
  const enter = `cd ${shellWord(root === '' ? '.' : root)}`;
  if (target === 'wasm') {
    const { command, overlayFile } = editRuntimeInShell(wasmRuntimeEdits);
    const edited = go(wasmSettings, [...wasmBuildFlags(course, true), '-overlay', overlayFile]);
    const failedOnEdits = `case $output in *'# runtime'*|*GOMODCACHE*) ;; *) printf '%s\\n' "$output"; false ;; esac`;
    const plain = go(wasmSettings, wasmBuildFlags(course, false));
    return `${enter} && if ${command}; then output=$(${edited} 2>&1) || { ${failedOnEdits} && ${plain}; }; else ${plain}; fi`;
  }
  const withoutC = go({ CGO_ENABLED: '0' }, ['-ldflags=-s -w']);
  const withC = `output=$(${withoutC} 2>&1) || case $output in *'${needsC}'*) ${go({ CGO_ENABLED: '1' }, staticWithC)} ;; *) printf '%s\\n' "$output"; false ;; esac`;
  return `${enter} && ${course.skeleton === 'tinykv' ? `{ ${withC}; }` : withoutC}`;
}
