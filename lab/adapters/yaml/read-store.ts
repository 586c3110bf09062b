/** Reads and validates a YAML adapter. */
import { dirname, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import * as z from 'zod';
import { LocatedDocument } from '../../formats/plan/located-document.ts';
import { FileError, type Problem } from '../../support/file-error.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { readText } from '../../support/read-text.ts';
import { asWritten, hasMoreValues } from './as-written.ts';
import { keptNames, problemsOf } from './check-store.ts';
import { readCopies } from './commands.ts';
import { storeSchema, type Store } from './schema.ts';
import { rememberSecretsIn, rememberSettings, rememberVariables } from '../../support/secrets.ts';

const mebibytesMax = 1;
const valuesMax = 1_000;
const advice = 'The fields of a YAML adapter are described in docs/reference/yaml-adapter.md.';

/** @throws LabError `usage` with the line of each error */
export async function readStore(file: string): Promise<Store> {
  const text = await readText(file, 'the adapter', mebibytesMax);
  const document = new LocatedDocument(text, 'adapter');
  const schema = z
    .unknown()
    .refine(
      (typed) => !hasMoreValues(typed, valuesMax),
      `the adapter has more than ${valuesMax} values. Move the store's settings into a file of their own`,
    )
    .transform((typed) => {
      const written = new LocatedDocument(text, 'adapter', 'failsafe').parse(z.unknown());
      return 'data' in written ? asWritten(typed, written.data) : typed;
    })
    .pipe(storeSchema);
  const parsed = document.parse(schema, explain);
  if ('problems' in parsed) throw new FileError(file, parsed.problems, advice);
  const fields = parsed.data;
  const folder = dirname(resolve(file));
  const problems: Problem[] = [];
  const files: Record<string, string> = {};
  for (const [path, content] of Object.entries(fields.files ?? {})) {
    try {
      files[path] =
        typeof content === 'string'
          ? content
          : await readText(resolve(folder, content.from), 'the template', mebibytesMax);
    } catch (error) {
      problems.push(document.problemAt(['files', path], messageOf(error)));
    }
  }
  rememberSecretsIn(text);
  for (const variables of [fields.vars, fields.env, fields.headers]) rememberVariables(variables);
  for (const content of Object.values(files)) rememberSettings(content);
  const tls = await readTls(fields.https, folder).catch((error: unknown) => {
    problems.push(document.problemAt(['https'], messageOf(error)));
    return undefined;
  });
  const list = [fields.services, fields.port, fields.peerPort].find((field) => Array.isArray(field));
  const store = { ...fields, folder, files, tls, copies: [], nodes: fields.nodes ?? list?.length };
  problems.push(...problemsOf(store).map(([path, message]) => document.problemAt(path, message)));
  if (problems.length > 0) throw new FileError(file, problems, advice);
  try {
    return { ...store, copies: readCopies(store, keptNames(store)) };
  } catch (error) {
    throw new FileError(file, [document.problemAt(['command'], messageOf(error))], advice);
  }
}

async function readTls(https: Store['https'], folder: string): Promise<Store['tls']> {
  if (typeof https !== 'object') return https === true ? {} : undefined;
  if ((https.cert === undefined) !== (https.key === undefined))
    throw usage('a client certificate needs both cert and key');
  const tls = { ...https };
  for (const field of ['ca', 'cert', 'key'] as const) {
    const path = https[field];
    if (path === undefined) continue;
    const pem = await readText(resolve(folder, path), `the ${field} file`, mebibytesMax);
    if (!pem.includes('-----BEGIN ')) throw usage(`${path} is not in PEM format. Convert it with openssl`);
    tls[field] = pem;
  }
  try {
    createSecureContext(tls);
  } catch (error) {
    throw usage(`expected a certificate and its unencrypted key: ${messageOf(error)}`);
  }
  return tls;
}

type Issue = z.core.$ZodIssue;

/** Replaces the issue of a union with those of the alternative that the user meant, and locates unknown fields. */
function explain(issue: Issue): Issue[] {
  const { path, message } = issue;
  if (issue.code === 'unrecognized_keys')
    return [{ code: 'custom', path: [...path, ...issue.keys.slice(0, 1)], message }];
  if (issue.code !== 'invalid_union') return [issue];
  const meant = issue.errors
    .map((issues) => issues.flatMap(explain))
    .find((issues) => issues.some((inner) => inner.path.length > 0 || inner.code === 'custom'));
  return meant?.map((inner) => ({ ...inner, path: [...path, ...inner.path] })) ?? [issue];
}
