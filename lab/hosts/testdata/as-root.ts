import { describe } from '@jest/globals';
import { isRoot } from '../../os/sandbox-user.ts';

/** A `describe` for tests that need root. For other users they are skipped with a message. */
export function describeAsRoot(name: string, cases: () => void): void {
  if (isRoot()) {
    describe(name, cases);
    return;
  }
  process.stderr.write(
    `\nSKIPPED: "${name}" did not run, since only root can give files and processes to other users.\n\n`,
  );
  describe.skip(name, cases); // These tests need root.
}
