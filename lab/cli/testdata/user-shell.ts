/** Runs shell commands as a user of the installed package would, without this checkout's PATH and variables. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { PropertyJson } from '../../results/report/check-json.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';

const attemptsMax = 3;
/** Jest cannot interrupt a synchronous call, so its own timeout would not end a command that hangs. */
const commandMsMax = 20 * 60_000;

interface Shell {
  readonly cwd: string;
  /** The user's Node.js. Its folder comes first on the PATH. */
  readonly node?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export interface Result {
  readonly status: number | null;
  readonly output: string;
}

/** The variables with which npm reaches its registry. */
const registrySettings = /^(HOME|NODE_EXTRA_CA_CERTS|(https?|no)_proxy|npm_config_(registry|cafile|cache))$/i;

/** Saves the requests to the registry that no test needs. */
const quickInstall = {
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
};

export function userEnvironment(node = process.execPath): NodeJS.ProcessEnv {
  const { PATH = '' } = process.env;
  const path = [dirname(node), ...PATH.split(delimiter).filter((folder) => !folder.includes('node_modules'))];
  const kept = Object.entries(process.env).filter(([name]) => registrySettings.test(name));
  return { ...Object.fromEntries(kept), ...quickInstall, PATH: path.join(delimiter) };
}

export function run(command: string, { cwd, node, env }: Shell): Result {
  const { status, stdout, stderr, error } = spawnSync('bash', ['-c', command], {
    cwd,
    encoding: 'utf8',
    env: { ...userEnvironment(node), ...env },
    timeout: commandMsMax,
    killSignal: 'SIGKILL',
  });
  return { status, output: stdout + stderr + (error?.message ?? '') };
}

/** Returns the command's output, and throws if the command fails. */
export function succeed(command: string, shell: Shell): string {
  const { status, output } = run(command, shell);
  if (status !== 0) throw new Error(`${command} exited with ${status}:\n${output}`);
  return output;
}

/**
 * Repeats a user's test if an overloaded machine made its run inconclusive. Pass only one test, so that a violation
 * in another is never retried.
 */
export function runConclusively(runTests: () => Result): Promise<Result> {
  return retryTest(attemptsMax, () => {
    const result = runTests();
    const [reason] = /inconclusive: .*/.exec(result.output) ?? [];
    retryIf(reason !== undefined, `${reason}\n${result.output}`);
    return result;
  });
}

/**
 * Repeats a user's tests until they fail. A stale read is detected only if the old leader handles the read before
 * it steps down, and on an overloaded machine it may not.
 */
export function runUntilFailure(runTests: () => Result): Promise<Result> {
  return retryTest(attemptsMax, async () => {
    const result = await runConclusively(runTests);
    retryIf(result.status === 0, `The tests passed.\n${result.output}`);
    return result;
  });
}

/** Returns the names of the properties that failed in the project's latest run. Throws if there is no run. */
export function failedPropertiesIn(project: string, out = 'store'): string[] {
  const results = readFileSync(join(project, out, 'latest/results.json'), 'utf8');
  const { properties } = JSON.parse(results) as { properties: readonly PropertyJson[] };
  return properties.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
}
