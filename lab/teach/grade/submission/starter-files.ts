/**
 * Recognizes by its content the file that a student writes in a starter. The files are untrusted, so every regular
 * expression here runs in linear time.
 */
import { hash } from 'node:crypto';
import { basename, extname } from 'node:path';
import { intendedName } from '../../../hosts/project/file-names.ts';
import { isSkeleton } from '../../sources/raft-sources.ts';
import handedOut from './handed-out.json' with { type: 'json' };

const languages = [
  { language: 'go', extension: '.go', declaration: /^type Raft struct\b/m, imports: /\/plumbing"/ },
  { language: 'java', extension: '.java', declaration: /\bclass Raft\b/, imports: / plumbing\./ },
  {
    language: 'python',
    extension: '.py',
    declaration: /^class Raft\b/m,
    imports: /(?:from|import) plumbing\b/,
  },
  { language: 'rust', extension: '.rs', declaration: /\bstruct Raft\b/, imports: /\bplumbing::/ },
  { language: 'typescript', extension: '.ts', declaration: /\bclass Raft\b/, imports: /\.\/plumbing\b/ },
] as const;

function byExtension(path: string): (typeof languages)[number] | undefined {
  const own = extname(intendedName(basename(path)));
  return languages.find(({ extension }) => extension === own);
}

export function hasStarterExtension(path: string): boolean {
  return byExtension(path) !== undefined;
}

/** Whether a name is `raft.go`, `Raft.java` or the like, or that of a copy, such as `raft (1).py`. */
export function isNamedRaft(name: string): boolean {
  return languages.some(({ extension }) => intendedName(name) === `raft${extension}`);
}

/** Returns the language of the starter whose Raft a file defines, whatever the file is called. */
export function starterLanguageOf(path: string, text = ''): string | undefined {
  const found = byExtension(path);
  return found?.declaration.test(text) === true && found.imports.test(text) ? found.language : undefined;
}

/** Ignores white space and comment lines, such as one with the student's name. */
export function stubDigest(text: string): string {
  const lines = text.split('\n').map((line) => line.replaceAll(/\s/g, ''));
  return hash('sha256', lines.filter((line) => !/^(?:#|\/\/)/.test(line)).join('')).slice(0, 12);
}

/**
 * Whether a file is still as it was handed out, in a course's skeleton or in any version of a starter. `make golden`
 * adds the current starters to `handed-out.json`.
 */
export function isHandedOut(text = ''): boolean {
  return isSkeleton({ path: '', text }) || handedOut.includes(stubDigest(text));
}
