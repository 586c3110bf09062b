/**
 * Appends and flushes lines to the given file until a write fails. Then sends the number of flushed lines to
 * its parent.
 */
import { fdatasyncSync, openSync, writeSync } from 'node:fs';

const file = openSync(process.argv[2], 'a');
let flushed = 0;
try {
  for (;;) {
    writeSync(file, `${flushed + 1}\n`);
    fdatasyncSync(file);
    flushed += 1;
    if (flushed === 1) process.send('writes');
  }
} catch {
  process.send(flushed);
}
