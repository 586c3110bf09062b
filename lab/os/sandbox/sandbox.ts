/**
 * Says how the code of a submission may run. A grader or a worker saves its settings beside its copies of the
 * submissions, where no submission can change them. So they apply in every process that later runs a copy, also in a replay.
 */
import { readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { replaceFile } from '../../support/replace-file.ts';
import { sandboxUserOf, type SandboxUser } from '../sandbox-user.ts';

const settingsFile = '.raft-lab-sandbox.json';

const settingsSchema = z.object({
  /** False if the instructor has accepted the risk. A submission then lacks only the grader's variables. */
  isConfined: z.boolean(),
  /** Whether a submission's own build command gets this machine's network. */
  buildsHaveNetwork: z.boolean(),
  /** Absolute paths that stay hidden even if they lie among the toolchains. */
  privatePaths: z.array(z.string()).readonly(),
});
export type SandboxSettings = Readonly<z.infer<typeof settingsSchema>>;

export const strictSettings: SandboxSettings = {
  isConfined: true,
  buildsHaveNetwork: false,
  privatePaths: [],
};

/** What one command gets besides its folder and the toolchains. */
export interface Grants {
  readonly readable?: readonly string[];
  readonly writable?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Whether the command keeps the network in which it is started. Otherwise it has only a loopback of its own. */
  readonly keepsNetwork?: boolean;
  /** Whether its changes to the folder are its own, and end with it. Nodes could otherwise share a file. */
  readonly hasPrivateCopy?: boolean;
}

/** Plain data, so that it can be posted to a thread. */
export interface Sandbox extends SandboxSettings, Grants {
  /** The absolute path of the submission's copy. */
  readonly directory: string;
  /** Undefined unless the lab runs as root. */
  readonly user: SandboxUser | undefined;
}

/** @param copies the folder that has the copies of the submissions */
export function saveSandboxSettings(copies: string, settings: SandboxSettings): Promise<void> {
  return replaceFile(join(copies, settingsFile), JSON.stringify(settings));
}

/**
 * Returns the sandbox for untrusted code. Without saved settings, the strictest apply.
 * @param copy the copy from which the code in `directory` was built
 */
export async function sandboxFor(directory: string, copy = directory): Promise<Sandbox> {
  const settings = (await settingsBeside(copy)) ?? strictSettings;
  return {
    ...settings,
    privatePaths: [...settings.privatePaths, dirname(resolve(copy))],
    directory: resolve(directory),
    user: await sandboxUserOf(directory),
  };
}

/** Whether grading has made this folder, so that its code must run in its sandbox. */
export async function isGradedCopy(directory: string): Promise<boolean> {
  return ((await settingsBeside(directory)) ?? (await sandboxUserOf(directory))) !== undefined;
}

export function withGrants(sandbox: Sandbox, grants: Grants): Sandbox {
  return {
    ...sandbox,
    ...grants,
    readable: [...(sandbox.readable ?? []), ...(grants.readable ?? [])],
    writable: [...(sandbox.writable ?? []), ...(grants.writable ?? [])],
    variables: { ...sandbox.variables, ...grants.variables },
  };
}

function settingsBeside(copy: string): Promise<SandboxSettings | undefined> {
  return settingsIn(dirname(resolve(copy)));
}

/** Reads what `saveSandboxSettings` has saved. */
export function settingsIn(copies: string): Promise<SandboxSettings | undefined> {
  return readFile(join(copies, settingsFile), 'utf8').then(
    (text) => settingsSchema.parse(JSON.parse(text)),
    () => undefined,
  );
}
