/** Reports the RPC fields of a student's raft.go that cannot be mapped to Figure 2, and reads `--hint` files. */
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { LabError, messageOf, usage } from '../support/lab-error.ts';
import type { Hints } from './overlay.ts';
import { temporaryFolder } from './temporary-folder.ts';

interface Mapping {
  /** The problems that prevent all test cases. */
  readonly fatal: readonly string[];
  /** The problems that prevent only the test cases that need the affected message. */
  readonly partial: readonly string[];
  /** The possible meanings of each field that a hint could describe. */
  readonly choices: ReadonlyMap<string, readonly string[]>;
}

/** The part of `Traits` (bridge/labrpc/traits.go) that lists the problems. Go writes an empty list as null. */
const problems = z
  .array(z.object({ Text: z.string(), Hints: z.record(z.string(), z.array(z.string())).nullable() }))
  .nullable()
  .transform((list) => list ?? []);
const traitsSchema = z.object({ Fatal: problems, Partial: problems });

const fullMapping: Mapping = { fatal: [], partial: [], choices: new Map() };

const timeoutMs = 30_000;

/**
 * Asks the program built from a student's raft.go which of the student's RPC fields it cannot map.
 *
 * A program that was built for a container on macOS cannot run here, so no problems are found. They then
 * appear in the node's log, and as skipped test cases.
 */
export async function readMapping(program: string, options: LearnOptions = {}): Promise<Mapping> {
  // A program that fails here is left to the test run, which reports that in more detail.
  const traits = await learnTraits(program, options).catch(() => undefined);
  if (traits === undefined) return fullMapping;
  const choices = new Map<string, readonly string[]>();
  for (const { Hints } of [...traits.Fatal, ...traits.Partial])
    for (const [field, meanings] of Object.entries(Hints ?? {}))
      choices.set(field, [...new Set([...meanings, ...(choices.get(field) ?? [])])]);
  const [fatal = [], partial = []] = [traits.Fatal, traits.Partial].map((list) => [
    ...new Set(list.map(({ Text }) => Text)),
  ]);
  return { fatal, partial, choices };
}

export interface LearnOptions {
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs `labrpc.Learn`, which starts the student's Raft among fake peers. Resolves with undefined if that Raft
 * crashed or hung before its traits were saved.
 * @throws LabError `environment` if the program cannot be executed; `interrupted`
 */
export async function learnTraits(
  program: string,
  { env, signal }: LearnOptions = {},
): Promise<z.infer<typeof traitsSchema> | undefined> {
  await using data = await temporaryFolder(join(dirname(program), 'data-'));
  const child = spawn(program, ['learn'], {
    env: { ...process.env, ...env, RAFT_DATA: data.path },
    stdio: 'ignore',
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    signal,
  });
  let error: Error | undefined;
  child.on('error', (cause) => (error = cause));
  await new Promise((resolve) => child.on('close', resolve));
  if (signal?.aborted === true) throw new LabError('interrupted', 'interrupted while starting your Raft');
  if (error !== undefined)
    throw new LabError(
      'environment',
      `The program that was built from your Raft cannot be executed: ${error.message}. Set TMPDIR to a folder that allows programs.`,
      { cause: error },
    );
  return await readFile(join(data.path, 'learned.json'), 'utf8')
    .then((text) => traitsSchema.parse(JSON.parse(text)))
    .catch(() => undefined);
}

/** Lists the problems, followed by a hint file to start from. That file includes the `given` hints. */
export function describeMapping({ fatal, partial, choices }: Mapping, given: Hints): string {
  const effect = fatal.length > 0 ? 'The conformance tests cannot run' : 'Some conformance tests are skipped';
  const list = [
    `${effect}, because these parts of your messages could not be mapped to Figure 2 of the paper:`,
    ...[...fatal, ...partial].map((problem) => `  - ${problem}`),
  ];
  if (choices.size === 0) return [...list, '"raft-lab test" works without this mapping.'].join('\n');
  return [
    ...list,
    '',
    'Save these lines as hints.yaml, replace each TODO with one of the listed meanings, and add --hint hints.yaml.',
    '"ignored" leaves a field at its zero value; choose it only if your handlers work without the field.',
    '',
    ...Object.entries(given).map(([field, meaning]) => `${field}: ${meaning}`),
    ...[...choices].map(([field, meanings]) => `${field}: TODO # ${meanings.join(', ')}`),
  ].join('\n');
}

const hintsSchema = z.record(z.string().regex(/^\w+(?:\.\w+)+$/), z.string().regex(/^\w+$/));

/**
 * Reads the `--hint` file, which maps a student's message fields to those of Figure 2 of the Raft paper.
 * Example: `AppendEntriesArgs.Foo: prevLogTerm`.
 */
export async function readHints(file: string): Promise<Hints> {
  try {
    const hints = hintsSchema.parse(parse(await readFile(file, 'utf8')));
    return Object.fromEntries(Object.entries(hints).filter(([, meaning]) => meaning !== 'TODO'));
  } catch (error) {
    const why = error instanceof z.ZodError ? '' : ` (${messageOf(error)})`;
    throw usage(
      `--hint ${file} is invalid${why}. Write one line per field, such as "AppendEntriesArgs.Foo: prevLogTerm".`,
    );
  }
}
