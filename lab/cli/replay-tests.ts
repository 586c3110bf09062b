/** `raft-lab replay` for a reproducer that names tests of `verify`. */
import { Command, CommanderError } from 'commander';
import { parseArgsStringToArgv } from 'string-argv';
import { namesNode, recordedNode, recordedNotice } from '../prepare/recorded-node.ts';
import type { SavedTests } from '../results/run-store/saved-test.ts';
import { usage } from '../support/lab-error.ts';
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
  return await verifyNode(() => Promise.resolve(spec), { ...selected, ...own, ...expected });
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
