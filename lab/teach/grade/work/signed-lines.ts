/**
 * A file of JSON lines with chained signatures: each signature also covers the previous one. This detects
 * inserted, modified, duplicated and removed lines.
 */
import { createHmac } from 'node:crypto';
import { open, readFile } from 'node:fs/promises';

const signed = /^(\{.*),"signature":"([0-9a-f]{64})"\}$/;

/** Reads a file that another process may be writing. Rejects if the file does not exist. */
export async function readSignedLines(path: string, key: Buffer) {
  return verified(await readFile(path), key);
}

export type SignedLines = Awaited<ReturnType<typeof openSignedLines>>;

/** Opens a file for appending, and truncates an incomplete last line. */
export async function openSignedLines(path: string, key: Buffer) {
  const content = await readFile(path).catch(() => Buffer.alloc(0));
  const file = await open(path, 'a');
  const { lines, foreign, last, torn } = verified(content, key);
  if (torn !== undefined) await file.truncate(content.lastIndexOf('\n') + 1);
  else if (content.length > 0 && content.lastIndexOf('\n') < content.length - 1) await file.appendFile('\n');
  const sign = signer(key, last);
  /** The expected file size, if no other process writes to the file. */
  let bytes = (await file.stat()).size;
  return {
    lines,
    foreign,
    torn,
    /** Appends a line, which must be a JSON object, and resolves once it is flushed to disk. */
    async append(line: string): Promise<void> {
      const text = sign(line);
      await file.appendFile(text);
      await file.datasync();
      bytes += Buffer.byteLength(text);
    },
    /**
     * Returns whether another process has changed the file's size since the last call. Lines that the other
     * process added are left in place, since they fail the signature check anyway. Truncating the file to
     * remove them could also remove later, valid lines.
     */
    async wasModified(): Promise<boolean> {
      const { size } = await file.stat();
      const wasModified = size !== bytes;
      bytes = size;
      return wasModified;
    },
    [Symbol.asyncDispose]: () => file.close(),
  };
}

/**
 * Returns a function that signs consecutive lines.
 * @param last the signature of the preceding line
 */
function signer(key: Buffer, last: string): (line: string) => string {
  return (line) => {
    last = signatureOf(line, last, key);
    return `${line.slice(0, -1)},"signature":"${last}"}\n`;
  };
}

/**
 * Checks the signatures. In the result, `lines` holds the valid lines without their signatures, `foreign` is
 * the number of invalid lines, and `last` is the last valid signature. `torn` is an incomplete last line, as a
 * writer that was killed leaves it. `isCutOff` is set if the valid lines are followed by invalid ones.
 */
function verified(content: Buffer, key: Buffer) {
  const lines: string[] = [];
  let foreign = 0;
  let last = '';
  let isCutOff = false;
  let torn: string | undefined;
  const all = content.toString().split('\n');
  for (const [at, line] of all.entries()) {
    if (line === '') continue;
    const [, opening = '', signature = ''] = signed.exec(line) ?? [];
    const isValid = signature !== '' && signature === signatureOf(`${opening}}`, last, key);
    isCutOff = !isValid && lines.length > 0;
    if (isValid) {
      lines.push(`${opening}}`);
      last = signature;
    } else if (at === all.length - 1) torn = line;
    else foreign += 1;
  }
  return { lines, foreign, last, torn, isCutOff };
}

function signatureOf(line: string, last: string, key: Buffer): string {
  return createHmac('sha256', key).update(`${last}\n${line}`).digest('hex');
}
