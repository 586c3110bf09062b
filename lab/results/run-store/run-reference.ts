/** A file that takes the place of a reproducer if a failure needs a whole cluster. It names the folder of a run. */
import { stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { documentMebibytesMax } from '../../formats/plan/located-document.ts';
import { parseJson } from '../../support/parse-json.ts';
import { readText } from '../../support/read-text.ts';

const format = 'raft-lab run';
const schema = z.object({ format: z.literal(format), run: z.string() });

/** Returns the folder of the run, or undefined if `file` is anything other than such a reference. */
export async function referencedRun(file: string): Promise<string | undefined> {
  const { data } = schema.safeParse(await peekJson(file));
  return data && join(dirname(file), data.run);
}

/** Returns the value in a file whose format is not yet known, or undefined. A pipe can be read only once, so it is left. */
export async function peekJson(file: string): Promise<unknown> {
  if ((await stat(file).catch(() => undefined))?.isFile() !== true) return undefined;
  return parseJson(await readText(file, 'the reproducer', documentMebibytesMax).catch(() => ''));
}
