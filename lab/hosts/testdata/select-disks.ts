import { withVariables } from '../../support/testing/with-variables.ts';

/** Sets `RAFT_LAB_DISKS` until the result is disposed of. */
export function selectDisks(kind: 'auto' | 'recorder' | 'loop' | 'none'): Disposable {
  return withVariables({ RAFT_LAB_DISKS: kind });
}
