/** Joins course mutants into one program (mutant schemata), so that Go builds only once. */
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { readSource, type Mutant } from './mutants.ts';

const marker = 'selected mutant: ';
const placeholder = `${marker}????????`;

/** Returns the folder of the solution's `raft.go`. */
export async function writeJoinedSolution(folder: string, mutants: readonly Mutant[]): Promise<string> {
  const raft = await writeSolution(folder);
  for (const [file, own] of Map.groupBy(mutants, (mutant) => mutant.file))
    await writeFile(join(raft, basename(file)), joinMutants(readSource(file), own));
  const flags = mutants.map(({ id }) => `var is${id} = selected[${marker.length}:] == "${id}"\n`);
  // The program also embeds its source, where the placeholder must not appear in one piece.
  const header = `package raft\n\nvar selected = "${marker}" + "????????"\nvar oneUnless = map[bool]int{false: 1}\n`;
  await writeFile(join(raft, 'mutants.go'), header + flags.join(''));
  return raft;
}

/** Selects a mutant by overwriting a string in the built program. Older simulators pass no environment variables. */
export function selectMutant(program: Uint8Array, id: string): Buffer {
  const bytes = Buffer.from(program);
  const at = bytes.indexOf(placeholder);
  if (at === -1 || at !== bytes.lastIndexOf(placeholder))
    throw new Error(`The built program must contain "${placeholder}" exactly once.`);
  bytes.write(marker + id, at);
  return bytes;
}

/** Each mutant only adds text around the original code, so nested mutants do not interfere. */
export function joinMutants(source: string, mutants: readonly Mutant[]): string {
  const units = source.split('');
  for (const mutant of mutants.toSorted((a, b) => a.end - a.start - (b.end - b.start))) {
    const [before, after] = switchOf(mutant);
    units[mutant.start] = `${before}${units[mutant.start]}`;
    units[mutant.end - 1] = `${units[mutant.end - 1]}${after}`;
  }
  return units.join('');
}

function switchOf({ id, operator, replacement }: Mutant): readonly [string, string] {
  if (operator === 'delete-statement') return [`if !is${id} { `, ' }'];
  if (operator === 'drop-one') return [`oneUnless[is${id}]*`, ''];
  return [`(is${id} && (${replacement}) || !is${id} && (`, '))'];
}
