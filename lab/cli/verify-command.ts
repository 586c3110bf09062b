/** `raft-lab verify`. The help needs only the options, so each action is loaded when it runs. */
import type { Command } from 'commander';
import { addVerifyOptions, type VerifyOptions } from './verify-options.ts';

export function defineVerify(command: Command, finish: (exitCode: number) => void): void {
  addVerifyOptions(command).action(async (folder: string | undefined, options: VerifyOptions) =>
    finish(
      options.list
        ? (await import('./list-cases.ts')).listCases(options)
        : await (await import('./verify-node.ts')).verify({ ...options, folder }),
    ),
  );
}
