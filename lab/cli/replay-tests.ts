/** `raft-lab replay` for a reproducer that names tests of `verify`. */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { Command, CommanderError } from 'commander';
import { parseArgsStringToArgv } from 'string-argv';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { namesNode, recordedNode, recordedNotice } from '../prepare/recorded-node.ts';
import type { SavedTests } from '../results/run-store/saved-test.ts';
import { usage } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import type { ExpectedFailuresOptions, RunFlags } from './run-options.ts';
import { verifyNode } from './verify-node.ts';
import { addVerifyOptions, type VerifyOptions } from './verify-options.ts';

const selecting = [
  '--stage',
  '--only',
  '--step',
  '--part',
  '--seed',
  '--no-stalls',
  '--thorough',
  '--keep-going',
  '--waive',
];

export async function replayTests(
  file: string,
  { tests, node }: SavedTests,
  options: RunFlags & ExpectedFailuresOptions,
): Promise<number> {
  const { out, json, shrink, expectedFailures, updateExpectedFailures } = options;
  const selected = parseTests(file, tests);
  const spec = await recordedNode(file, node, { ...options, cluster: options.cluster ?? 'auto' }, logLine);
  if (node !== undefined && !namesNode(options)) logLine(recordedNotice(file, spec));
  const own = { json, shrink, ...(out !== undefined && { out }) };
  const expected = {
    ...(expectedFailures !== undefined && { expectedFailures }),
    ...(updateExpectedFailures === true && { updateExpectedFailures }),
  };
  return await verifyNode(() => confinedIfGraded(file, spec), { ...selected, ...own, ...expected });
}

/** A reproducer in the folder of the grades is about a student's code. */
async function confinedIfGraded(file: string, spec: NodeSpec): Promise<NodeSpec> {
  const submissions = resolve(file, '../../..');
  const out = resolve(submissions, '..');
  if (basename(submissions) !== 'submissions' || !existsSync(join(out, 'journal.jsonl'))) return spec;
  const { confinedNode } = await import('../teach/index.ts');
  using interrupt = interruptSignal('stopping');
  return await confinedNode(spec, { out, logLine, signal: interrupt.signal });
}

/** The file may come from someone else, so it may only select tests. */
function parseTests(file: string, tests: string): VerifyOptions {
  const words = parseArgsStringToArgv(tests);
  const invalid = usage(
    `"tests" in ${file} must select tests with ${selecting.join(', ')}, such as "--only one-vote", but it is "${tests}".`,
  );
  if (words.length === 0 || words.some((word) => word.startsWith('-') && !selecting.includes(word)))
    throw invalid;
  const command = addVerifyOptions(new Command())
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  try {
    command.parse(words, { from: 'user' });
  } catch (error) {
    throw error instanceof CommanderError ? invalid : error;
  }
  if (command.args.length > 0) throw invalid;
  return command.opts<VerifyOptions>();
}
