/** Generates the mutants of a subject, with their ids and halves. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { home, run } from '../support/session.ts';
import type { Edit } from './edit.ts';
import { typescriptEdits } from './typescript-edits.ts';

export const subjects = ['course', 'reference'] as const;
export type Subject = (typeof subjects)[number];
export const halves = ['development', 'held-out'] as const;
export type Half = (typeof halves)[number];

export interface Mutant extends Edit {
  readonly id: string;
  readonly half: Half;
  readonly line: number;
  readonly original: string;
}

export const readSource = (file: string): string => readFileSync(resolve(home, file), 'utf8');

function filesIn(folder: string, pattern: RegExp): string[] {
  return readdirSync(join(home, folder))
    .filter((name) => pattern.test(name))
    .map((name) => `${folder}/${name}`);
}

export function mutantsOf(subject: Subject): Mutant[] {
  const edits =
    subject === 'course'
      ? (JSON.parse(
          run('go', ['run', 'bench/mutation/go-edits/main.go', '--', ...filesIn('examples/mit', /\.go$/)]),
        ) as Edit[])
      : filesIn('node/core', /^(?!assert|describe)[\w-]+\.ts$/).flatMap((file) =>
          typescriptEdits(file, readSource(file)),
        );
  return identify(edits, readSource);
}

/** Returns the mutants in the order of their ids. An id hashes no position, so it survives edits of other functions. */
export function identify(edits: readonly Edit[], read: (file: string) => string): Mutant[] {
  const counts = new Map<string, number>();
  const mutants = edits.map((edit): Mutant => {
    const source = read(edit.file);
    const original = source.slice(edit.start, edit.end).replaceAll(/\s+/g, ' ');
    const key = [edit.file, edit.scope, edit.operator, original.replaceAll(' ', '')].join('\n');
    const occurrence = counts.get(key) ?? 0;
    counts.set(key, occurrence + 1);
    const id = createHash('sha256').update(`${key}\n${occurrence}`).digest('hex').slice(0, 8);
    const half = Number.parseInt(id, 16) % 2 === 0 ? 'development' : 'held-out';
    return { ...edit, id, half, original, line: source.slice(0, edit.start).split('\n').length };
  });
  return mutants.toSorted((a, b) => a.id.localeCompare(b.id));
}

export function describeMutant({ file, line, operator, original }: Mutant): string {
  return `${file}:${line} ${operator}${operator === 'drop-one' ? '' : ` \`${original}\``}`;
}
