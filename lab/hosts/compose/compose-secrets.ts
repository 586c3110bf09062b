import { isUtf8 } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import {
  rememberArguments,
  rememberSecret,
  rememberSettings,
  rememberVariables,
} from '../../support/secrets.ts';
import type { ComposeModel } from './model.ts';

/** Enough for a private key. A larger file is a keystore or a database, which no service prints. */
const fileBytesMax = 16 * 1024;

/** Remembers the secrets that a Compose file gives to its services, so that they are masked in their output. */
export async function rememberComposeSecrets({ services, secrets, configs }: ComposeModel): Promise<void> {
  for (const { environment, entrypoint, command, build } of Object.values(services)) {
    rememberVariables({ ...environment, ...(build?.args as object | undefined) });
    rememberArguments([...(entrypoint ?? []), ...(command ?? [])]);
  }
  for (const source of Object.values(secrets)) rememberSecret(await textOf(source));
  for (const source of Object.values(configs)) rememberSettings(await textOf(source));
}

/** A missing source is reported when a service needs it. */
async function textOf({ file, environment = '', content }: ComposeModel['secrets'][string]): Promise<string> {
  if (file === undefined) return content ?? process.env[environment] ?? '';
  const stats = await stat(file).catch(() => undefined);
  if (stats?.isFile() !== true || stats.size > fileBytesMax) return '';
  const bytes = await readFile(file).catch(() => Buffer.alloc(0));
  return isUtf8(bytes) ? bytes.toString() : '';
}
