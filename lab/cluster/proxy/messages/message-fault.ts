import * as z from 'zod';
import type { Call } from '../../../formats/history/rpc.ts';
import { messageEffectSchema } from '../../../formats/plan/plan.ts';
import type { Flow } from '../../network/links.ts';

export const messageFaultSchema = z.object({
  name: z.string().min(1),
  flows: z.array(z.object({ from: z.string(), to: z.string() })),
  effect: messageEffectSchema,
});

/** The first of the faults that is for this message. All are asked, since each counts the messages that come. */
export function faultOn(
  faults: ReadonlyMap<string, MessageFault>,
  flow: Flow,
  call: Call,
  isAnswer: boolean,
): MessageFault | undefined {
  const [fault] = [...faults.values()].filter((one) => one.meets(flow, call, isAnswer));
  return fault;
}

/** Strikes one message, on whichever of its links that comes. */
export class MessageFault {
  readonly #flows: ReadonlySet<string>;
  readonly #effect: z.infer<typeof messageEffectSchema>;
  readonly #whenOver: (() => void)[] = [];
  /** How many messages of the kind are still to come until it has met the one that it is for. */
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
    return this.#left === 0;
  }

  /** Whether this is the message. To be asked once for each that comes, since it counts them. */
  meets({ from, to }: Flow, call: Call, isAnswer: boolean): boolean {
    const { of, answer = false, entries } = this.#effect;
    if (this.hasMet || call.type !== of || isAnswer !== answer || !this.#flows.has(`${from} ${to}`))
      return false;
    if (call.type === 'RequestVote' && call.preVote === true) return false;
    if (call.type === 'AppendEntries' && entries !== undefined && entries !== call.entries.length > 0)
      return false;
    this.#left -= 1;
    return this.hasMet;
  }

  /** Calls `then` when the step is over. */
  whenOver(then: () => void): void {
    this.#whenOver.push(then);
  }

  end(): void {
    for (const then of this.#whenOver.splice(0)) then();
  }
}
