/** Runs Docker Compose. The lab uses it only to read a file and to build images, never to manage containers. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';

const run = promisify(execFile);
const commands = [['docker', 'compose'], ['docker-compose']] as const;
/** Only ends a hang. It must exceed the start of Compose on a busy machine. */
const versionTimeoutMs = 30_000;
const outputBytesMax = 64 * 2 ** 20;
const linesShown = 15;

interface ComposeCall {
  /** Completes "Docker Compose could not …". */
  readonly purpose: string;
  readonly timeoutMs: number;
  readonly input?: string;
  readonly onWarning?: (warning: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns the command's standard output.
 * @throws LabError `environment` if Compose is missing, and `usage` if it fails
 */
export async function runCompose(parameters: readonly string[], call: ComposeCall): Promise<string> {
  const { purpose, timeoutMs: timeout, input, signal } = call;
  const [program, ...prefix] = await findCompose();
  const running = run(program, [...prefix, ...parameters], { timeout, signal, maxBuffer: outputBytesMax });
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    const { stdout, stderr } = await running;
    for (const warning of warningsIn(stderr)) call.onWarning?.(warning);
    return stdout;
  } catch (error) {
    signal?.throwIfAborted();
    const {
      stdout = '',
      stderr = '',
      killed,
    } = error as { stdout?: string; stderr?: string; killed?: boolean };
    const output = `${stdout}${stderr}`.trim().split('\n').slice(-linesShown).join('\n') || messageOf(error);
    const limit = killed === true ? ` within ${timeout / 1_000} s` : '';
    throw usage(`Docker Compose could not ${purpose}${limit}:\n${output}`);
  }
}

function warningsIn(log: string): Set<string> {
  const lines = log
    .split('\n')
    .map((line) => /\bmsg="(.*)"/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? line.trim());
  // Most files still have a `version`, which changes nothing.
  return new Set(lines.filter((line) => line !== '' && !line.includes('`version` is obsolete')));
}

/** @throws LabError `environment` */
export async function findCompose(): Promise<readonly [string, ...string[]]> {
  for (const command of commands) {
    const [program, ...prefix] = command;
    const version = run(program, [...prefix, 'version', '--short'], { timeout: versionTimeoutMs });
    if (
      await version.then(
        ({ stdout }) => !stdout.startsWith('1.'),
        () => false,
      )
    )
      return command;
  }
  throw new LabError(
    'environment',
    'A Compose file needs Docker Compose 2 or newer, but neither `docker compose` nor `docker-compose` is such a version. Install the package docker-compose-plugin, or docker-compose-v2 on Ubuntu.',
  );
}
