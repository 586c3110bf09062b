/** Skips tests whose prerequisite is missing, and prints a line that the reporter lists at the end. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from '@jest/globals';
import { whyNoLinux } from '../linux-facilities.ts';

/** Returns `test`, or prints the reason and returns `test.skip` if there is one. */
export function testUnless(reason: string | undefined): typeof test | typeof test.skip {
  if (reason === undefined) return test;
  process.stderr.write(`SKIPPED: ${reason}.\n`);
  return test.skip;
}

export function testWith(program: string): typeof test | typeof test.skip {
  const isInstalled = spawnSync('which', [program]).status === 0;
  return testUnless(isInstalled ? undefined : `some tests need ${program}, which is not installed here`);
}

export function describeWith(program: string): typeof describe | typeof describe.skip {
  return testWith(program) === test ? describe : describe.skip;
}

/** @param what the subject of "needs Linux" */
export function testOnLinux(what: string): typeof test | typeof test.skip {
  const why = whyNoLinux();
  return testUnless(why && `${what} needs Linux, and ${why}`);
}

/** @param what the subject of "needs Linux" */
export function describeOnLinux(what: string): typeof describe | typeof describe.skip {
  return testOnLinux(what) === test ? describe : describe.skip;
}

/** For tests whose file names the file system must take as plain bytes. APFS, that of macOS, does not. */
export function testWithRawNames(): typeof test | typeof test.skip {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raft-lab-names-'));
  const names = [Buffer.from('\u00E9', 'latin1'), Buffer.from('\u00E9'), Buffer.from('e\u0301')];
  try {
    for (const name of names) mkdirSync(Buffer.concat([Buffer.from(`${folder.path}/`), name]));
    return test;
  } catch (error) {
    if (!['EILSEQ', 'EINVAL', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return testUnless(
      `some file names were not tested, since ${tmpdir()} normalizes names or accepts only UTF-8`,
    );
  }
}
