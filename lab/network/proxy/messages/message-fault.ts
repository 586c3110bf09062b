import * as z from 'zod';
import type { Call } from '../../../formats/history/rpc.ts';
import { messageEffectSchema } from '../../../formats/plan/plan.ts';
import type { Flow } from '../../links.ts';

export const messageFaultSchema = z.object({
  name: z.string().min(1),
  flows: z.array(z.object({ from: z.string(), to: z.string() })),
  effect: messageEffectSchema,
});

/** The fields of a request by which a fault selects it, or its response. */
export type RequestKind =
  | { readonly type: 'RequestVote'; readonly preVote?: boolean | undefined }
  | { readonly type: 'AppendEntries'; readonly entries: readonly unknown[] }
  | { readonly type: Exclude<Call['type'], 'RequestVote' | 'AppendEntries'> };

/**
 * Returns the first fault that targets this message. A fault targets the nth message of some kind, so it must
 * count every message. Therefore all faults are tested, even after one has matched.
 */
export function faultOn(
  faults: ReadonlyMap<string, MessageFault>,
  flow: Flow,
  call: RequestKind,
  isResponse: boolean,
): MessageFault | undefined {
  const [fault] = [...faults.values()].filter((candidate) => candidate.matches(flow, call, isResponse));
  return fault;
}

/**
 * A fault that targets one message, such as the second AppendEntries request. Matching messages are counted
 * across all the fault's links.
 */
export class MessageFault {
  readonly #flows: ReadonlySet<string>;
  readonly #effect: z.infer<typeof messageEffectSchema>;
  readonly #onLifted: (() => void)[] = [];
  /** The number of matching messages still to come, including the first that the fault targets. */
  #left: number;

  constructor({ flows, effect }: Omit<z.infer<typeof messageFaultSchema>, 'name'>) {
    this.#flows = new Set(flows.map(({ from, to }) => `${from} ${to}`));
    this.#effect = effect;
    this.#left = effect.nth ?? 1;
  }

  get how(): 'lose' | 'hold' | 'repeat' {
    return this.#effect.how;
  }

  get hasMet(): boolean {
    return this.#left <= 0;
  }

  /** Whether this message is the target. Call it exactly once per message, because it counts the matches. */
  matches({ from, to }: Flow, call: RequestKind, isResponse: boolean): boolean {
    const { of, answer: targetsResponse = false, entries, upTo = 1 } = this.#effect;
    if (
      this.#left + upTo <= 1 ||
      call.type !== of ||
      isResponse !== targetsResponse ||
      !this.#flows.has(`${from} ${to}`)
    )
      return false;
    if (call.type === 'RequestVote' && call.preVote === true) return false;
    if (call.type === 'AppendEntries' && entries !== undefined && entries !== call.entries.length > 0)
      return false;
    this.#left -= 1;
    return this.hasMet;
  }

  /** Calls `then` when the fault is lifted. */
  onLifted(then: () => void): void {
    this.#onLifted.push(then);
  }

  end(): void {
    for (const then of this.#onLifted.splice(0)) then();
  }
}
