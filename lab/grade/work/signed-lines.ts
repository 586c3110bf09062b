/**
 * A file of JSON lines, each signed together with the signature of the line before. So lines that were added,
 * changed, repeated or left out are noticed.
 */
import { createHmac } from 'node:crypto';
import { open, readFile } from 'node:fs/promises';

const signed = /^(\{.*),"signature":"([0-9a-f]{64})"\}$/;

/** Reads a file that another process may be writing. Rejects if there is none. */
export async function readSignedLines(path: string, key: Buffer) {
  return verified(wholeLines(await readFile(path)), key);
}

export type SignedLines = Awaited<ReturnType<typeof openSignedLines>>;

/** Opens a file to add lines to it, and cuts off a last line that is not whole. */
export async function openSignedLines(path: string, key: Buffer) {
  const content = await readFile(path).catch(() => Buffer.alloc(0));
  const file = await open(path, 'a');
  const whole = wholeLines(content);
  if (whole.length < content.length) await file.truncate(whole.length);
  const { lines, foreign, last } = verified(whole, key);
  const sign = signer(key, last);
  /** As long as the file is if nobody but us writes to it. */
  let bytes = whole.length;
  return {
    lines,
    foreign,
    /** Appends a line, an object in JSON, and resolves when it is on the disk. */
    async append(line: string): Promise<void> {
      const text = sign(line);
      await file.appendFile(text);
      await file.datasync();
      bytes += Buffer.byteLength(text);
    },
    /**
     * Whether another process has changed the file's length since the last call. Its lines stay: they do not
     * verify, and cutting them off could hit a later line of the lab's.
     */
    async wasTouched(): Promise<boolean> {
      const { size } = await file.stat();
      const wasTouched = size !== bytes;
      bytes = size;
      return wasTouched;
    },
    [Symbol.asyncDispose]: () => file.close(),
  };
}

/** The text of a whole file with these lines. */
export function signLines(lines: readonly string[], key: Buffer): string {
  const sign = signer(key, '');
  return lines.map(sign).join('');
}

/**
 * Returns a function that gives the signed text of one line after another.
 * @param last the signature of the line before the first
 */
function signer(key: Buffer, last: string): (line: string) => string {
  return (line) => {
    last = signatureOf(line, last, key);
    return `${line.slice(0, -1)},"signature":"${last}"}\n`;
  };
}

/** The lines of a file before the first that anybody signed. */
export function linesBeforeSigned(text: string): readonly string[] {
  const lines = text.split('\n');
  const end = lines.findIndex((line) => signed.test(line));
  return end < 0 ? lines : lines.slice(0, end);
}

/** The writer may have been killed within a line: it is nobody's. */
function wholeLines(content: Buffer): Buffer {
  return content.subarray(0, content.lastIndexOf('\n') + 1);
}

/** The valid `lines` as they were written, the number of `foreign` ones, and the `last` valid signature. */
function verified(content: Buffer, key: Buffer) {
  const lines: string[] = [];
  let foreign = 0;
  let last = '';
  for (const line of content.toString().split('\n')) {
    const [, opening = '', signature = ''] = signed.exec(line) ?? [];
    if (signature !== '' && signature === signatureOf(`${opening}}`, last, key)) {
      lines.push(`${opening}}`);
      last = signature;
    } else if (line !== '') foreign += 1;
  }
  return { lines, foreign, last };
}

function signatureOf(line: string, last: string, key: Buffer): string {
  return createHmac('sha256', key).update(`${last}\n${line}`).digest('hex');
}
