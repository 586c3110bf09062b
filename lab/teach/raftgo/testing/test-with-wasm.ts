/** Skips the tests that simulate course code, unless the installed Go can build it. */
import { spawnSync } from 'node:child_process';
import { describe, test } from '@jest/globals';
import { testUnless } from '../../../support/testing/test-with.ts';
import { canSimulate } from '../build-wasm.ts';
import { wasmExportSince } from '../not-simulated.ts';

export function testWithWasm(): typeof test | typeof test.skip {
  const [, minor] = /go1\.(\d+)/.exec(String(spawnSync('go', ['version']).stdout)) ?? [];
  return testUnless(
    canSimulate(Number(minor)) ? undefined : `some tests need Go 1.${wasmExportSince} or newer`,
  );
}

export function describeWithWasm(): typeof describe | typeof describe.skip {
  return testWithWasm() === test ? describe : describe.skip;
}
