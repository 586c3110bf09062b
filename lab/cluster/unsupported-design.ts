/** Recognizes a node of course code that exited because the lab's own Go code cannot support its design. */
import type { Skip } from '../support/check-outcome.ts';
import { Untranslatable } from './protocols/peer-protocol.ts';

/** `lab/course/bridge/node/apply_order.go` prints this line. */
const marker = /^raft-lab: unsupported design: (?<reason>.+); remedy: (?<remedy>.+)$/m;

/** Like a message that cannot be mapped, this is a limit of the lab's translation, and skips a test case. */
export class UnsupportedDesign extends Untranslatable {
  readonly remedy: string;

  constructor({ reason, remedy }: Skip) {
    super('unmapped', reason);
    this.remedy = remedy;
  }
}

/** Returns undefined if the node exited for any other reason, in which case the node is to blame. */
export function unsupportedDesignIn(output: string): UnsupportedDesign | undefined {
  const { reason, remedy } = marker.exec(output)?.groups ?? {};
  return reason === undefined || remedy === undefined ? undefined : new UnsupportedDesign({ reason, remedy });
}
