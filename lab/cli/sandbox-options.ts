/** The flags with which a grader or a worker opens the sandbox on its own machine. */
import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { SandboxSettings } from '../os/sandbox/sandbox.ts';

export interface SandboxOptions {
  readonly sandbox?: boolean;
  readonly buildNetwork?: true;
}

export function addSandboxOptions(command: Command): void {
  command
    .option('--build-network', "let the submissions' builds use this machine's network, to download packages")
    .option('--no-sandbox', 'accept that submissions can read and change whatever their user can');
}

/** @param privatePaths what grading reads and writes. A path may be undefined. */
export function sandboxSettingsOf(
  { sandbox = true, buildNetwork }: SandboxOptions,
  privatePaths: readonly (string | undefined)[] = [],
): SandboxSettings {
  return {
    isConfined: sandbox,
    buildsHaveNetwork: !sandbox || buildNetwork === true,
    privatePaths: ['.', ...privatePaths].flatMap((path) => (path === undefined ? [] : [resolve(path)])),
  };
}

/** Returns the flags that were given, for another process. */
export function sandboxFlags({ sandbox = true, buildNetwork }: SandboxOptions): string[] {
  return [...(sandbox ? [] : ['--no-sandbox']), ...(buildNetwork ? ['--build-network'] : [])];
}
