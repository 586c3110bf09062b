/**
 * Testcontainers reads Docker's settings when it is loaded, and ends the process with an unhandled rejection if it
 * cannot. It needs them only for the credentials of registries, so this module gives it empty settings in that case.
 */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../support/lab-error.ts';

const { DOCKER_AUTH_CONFIG: given = '', DOCKER_CONFIG: folder = '' } = process.env;

function findProblem(): string | undefined {
  const file = join(folder === '' ? join(homedir(), '.docker') : folder, 'config.json');
  if (given === '' && !existsSync(file)) return undefined;
  const source = given === '' ? file : 'DOCKER_AUTH_CONFIG';
  try {
    const text = given === '' ? readFileSync(file, 'utf8') : given;
    if (text.trim() === '') return `${source} is empty`;
    return JSON.parse(text) === null ? `${source} is null` : undefined;
  } catch (error) {
    // The message of a syntax error quotes the text, which may have passwords.
    return `${source} ${error instanceof SyntaxError ? 'is not JSON' : `cannot be read (${messageOf(error)})`}`;
  }
}

/** Why images are pulled without the user's credentials, if they are. */
export const whyNoCredentials: string | undefined = findProblem();

if (whyNoCredentials !== undefined) process.env.DOCKER_AUTH_CONFIG = '{}';

/** Call this once Testcontainers is loaded, so that other programs get the user's own settings. */
export function restoreDockerSettings(): void {
  if (whyNoCredentials === undefined) return;
  if (given === '') delete process.env.DOCKER_AUTH_CONFIG;
  else process.env.DOCKER_AUTH_CONFIG = given;
}
