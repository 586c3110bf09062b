/** Recognizes a node of course code that exited because the lab's own Go code cannot support its design. */
import type { Skip } from '../support/check-outcome.ts';
import { Untranslatable } from '../adapters/protocols/peer-protocol.ts';

/** `lab/teach/raftgo/bridge/node/apply_order.go` prints this line. */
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
  const found: Partial<Skip> = marker.exec(output)?.groups ?? panicOfBridge(output) ?? {};
  const { reason, remedy } = found;
  return reason === undefined || remedy === undefined ? undefined : new UnsupportedDesign({ reason, remedy });
}

const standardLibrary =
  /^(?:panic\(|(?:bufio|bytes|encoding|fmt|internal|io|log|math|net|os|reflect|regexp|runtime|slices|sort|strconv|strings|sync|time)[./])/;
/** Where `lab/teach/raftgo/overlay.ts` puts the bridge's service and its replacement for `labrpc`. */
const bridgeFile = /\/(?:raft-lab-node\/(?:contract\/)?|labrpc\/(?!labrpc\.))\w+\.go:/;
/** The course's own network also panics on a nil peer, and on a message that gob cannot encode. */
const asInCourse = /\/labrpc\/(?:client_end|gob)\.go:/;

/** A panic belongs to the innermost function on its stack that is not in Go's standard library. */
function panicOfBridge(output: string): Skip | undefined {
  const panic = [...output.matchAll(/^(?:panic: |fatal error: (?=concurrent map))(.*)/gm)].at(-1);
  if (panic === undefined) return undefined;
  const [, stack = ''] = output.slice(panic.index).split(/^(?:goroutine \d|created by ).*/m);
  const frames = [...stack.matchAll(/^(\S.*)\n\t(.+:\d+)/gm)];
  const [, , place = ''] = frames.find(([, name = '']) => !standardLibrary.test(name)) ?? [];
  if (!bridgeFile.test(place) || asInCourse.test(place)) return undefined;
  return {
    reason: `the lab's bridge to your Raft panicked at ${place.replace(/.*\//, '')} (${panic[1]})`,
    remedy:
      "This shows no bug in your Raft. Check that Make, Start, GetState and ApplyMsg have the course's types.",
  };
}
