/** A minimal Markdown parser for the docs tests. It finds fenced code blocks, headings and links. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { anchorOf } from '../../../lab/support/anchor.ts';

/**
 * A fenced code block. `marks` are the words that follow the language on its opening line, such as `run` or
 * `schema=Status`.
 */
export interface Fence {
  readonly file: string;
  readonly line: number;
  readonly language: string;
  readonly marks: readonly string[];
  readonly text: string;
}

export const readPage = (file: string): string =>
  readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

/** Returns the repository's pages, except test data, as paths relative to `docs/`. */
export function everyPage(): string[] {
  const listing = ['ls-files', '--cached', '--others', '--exclude-standard', '../*.md'];
  return execFileSync('git', listing, { cwd: new URL('../..', import.meta.url), encoding: 'utf8' })
    .split('\n')
    .filter((page) => page !== '' && !page.includes('/testdata/'));
}

/** @param file relative to `docs/`. */
export function fencesIn(file: string): Fence[] {
  const fences: Fence[] = [];
  let open: { line: number; words: readonly string[]; text: string[] } | undefined;
  for (const [position, text] of readPage(file).split('\n').entries()) {
    const isFence = text.startsWith('```');
    if (open === undefined && isFence) {
      open = { line: position + 1, words: text.slice(3).trim().split(/\s+/), text: [] };
    } else if (open !== undefined && isFence) {
      const [language = '', ...marks] = open.words;
      fences.push({ file, line: open.line, language, marks, text: open.text.join('\n') });
      open = undefined;
    } else open?.text.push(text);
  }
  if (open !== undefined) throw new Error(`${file}:${open.line}: this fence is never closed`);
  return fences;
}

/** Returns the commands in a page's table cells, each wrapped as if it were a separate `sh` code block. */
export function commandCellsIn(file: string): Fence[] {
  return readPage(file)
    .split('\n')
    .flatMap((row, position) =>
      [...row.matchAll(/\| `((?:make|\.\/raft-lab) [^`]+)`/g)].map(([, text = '']) => ({
        file,
        line: position + 1,
        language: 'sh',
        marks: [],
        text,
      })),
    );
}

/** Returns the commands in a shell code block, with continuation lines joined and comments removed. */
export function commandsIn({ text }: Fence): string[] {
  const lines = text.replaceAll('\\\n', ' ').split('\n');
  return lines.map((line) => line.replace(/(?:^|\s+)#.*/, '').trim()).filter((line) => line !== '');
}

const withoutFences = (page: string): string => page.replaceAll(/^```[^]*?^```/gm, '');

/** Returns the code spans in a page's text, without its code blocks. */
export const inlineCodeIn = (text: string): string[] =>
  [...withoutFences(text).matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code);

export const headingsIn = (file: string): string[] =>
  withoutFences(readPage(file)).match(/(?<=^#{1,6} ).*/gm) ?? [];

export const anchorsIn = (file: string): ReadonlySet<string> => new Set(headingsIn(file).map(anchorOf));

/** Returns whether a link, relative to `docs/`, leads to a file and heading. */
export function isCurrent(link: string): boolean {
  const [file = '', anchor] = link.split('#');
  if (!existsSync(new URL(`../../${file}`, import.meta.url))) return false;
  return anchor === undefined || anchorsIn(file).has(anchor);
}

/** Returns the repository paths that a page mentions in inline code, such as `lab/run/run.ts`. */
export function pathsIn(file: string): string[] {
  const prose = withoutFences(readPage(file));
  const named = [...prose.matchAll(/`((?:checker|docs|lab|node|workloads)\/[\w./-]*)`/g)];
  return named.map(([, path = '']) => path);
}

/** Returns the targets of a page's links and pictures, ignoring code blocks and inline code. */
export function linksIn(file: string): string[] {
  const prose = withoutFences(readPage(file)).replaceAll(/`[^`\n]*`/g, '');
  const links = prose.matchAll(/\]\(([^)\s]+)(?: "[^"]*")?\)| src(?:set)?="([^"]+)"/g);
  return [...links].map(([, link, picture = '']) => link ?? picture);
}
