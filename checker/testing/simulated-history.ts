/** Generates long histories of a correct register. They are linearizable unless a test injects an anomaly. */
import type { CasRegisterInput, RegisterOutput } from '../models/register.ts';
import { type ClientOptions, simulateObject } from './clients.ts';
import { chance, type Draw } from './draw.ts';
import { initialNumber, type RegisterOperation } from './small-history.ts';

export interface SimulationOptions extends ClientOptions {
  readonly readPercent?: number;
  /** Percentage of compare-and-sets among the operations other than reads. */
  readonly casPercent?: number;
  /** Number of distinct values to write. By default every value is unique. */
  readonly values?: number;
  /** Whether a compare-and-set that did not swap omits the current value from its response. */
  readonly hidesSeen?: boolean;
  /** Returns the key of the next operation. */
  readonly key?: () => string;
}

/** Simulates clients of a correct register. Most compare-and-sets expect the register's current value. */
export function simulate(draw: Draw, options: SimulationOptions): RegisterOperation[] {
  const { readPercent = 40, casPercent = 33, values, hidesSeen = false, key: nextKey = () => 'x' } = options;
  const held = new Map<string, number>();
  const valueOf = (key: string) => held.get(key) ?? initialNumber;
  let fresh = initialNumber;
  const newValue = () => (values === undefined ? ++fresh : draw(values));
  return simulateObject<CasRegisterInput<number>, RegisterOutput<number>>(
    draw,
    { failPercent: 0, ...options },
    {
      next: () => {
        const key = nextKey();
        if (chance(draw, readPercent)) return { f: 'read', key };
        if (!chance(draw, casPercent)) return { f: 'write', key, value: newValue() };
        return { f: 'cas', key, from: chance(draw, 80) ? valueOf(key) : draw(fresh + 1), to: newValue() };
      },
      apply: (input) => {
        const value = valueOf(input.key);
        if (input.f === 'read') return { value };
        if (input.f === 'cas' && value !== input.from) {
          return hidesSeen ? { swapped: false } : { swapped: false, value };
        }
        held.set(input.key, input.f === 'cas' ? input.to : input.value);
        return input.f === 'cas' ? { swapped: true } : {};
      },
    },
  );
}

/**
 * Replaces a random read with a compare-and-set that expected the value that was read, and yet returned "not
 * swapped". Another operation may still explain that response.
 */
export function withFalseMismatch(draw: Draw, history: readonly RegisterOperation[]): RegisterOperation[] {
  const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  const read = reads[draw(Math.max(1, reads.length))];
  return history.map((each) => {
    if (each !== read) return each;
    const from = each.output?.value ?? initialNumber;
    const input = { f: 'cas', key: each.input.key, from, to: history.length + 1 + each.id } as const;
    return { ...each, input, output: { swapped: false } };
  });
}

/**
 * Generates a short history with many unknown outcomes, in which up to three compare-and-sets wrongly return
 * "not swapped".
 */
export function smallHistoryWithTimeouts(draw: Draw, most: number): RegisterOperation[] {
  let history = simulate(draw, {
    operations: most,
    clients: 1 + draw(3),
    infoPercent: draw(50),
    readPercent: 45,
    casPercent: 50,
    hidesSeen: true,
    ...(chance(draw, 30) && { values: 2 + draw(3) }),
  });
  for (let left = draw(4); left > 0; left--) history = withFalseMismatch(draw, history);
  if (chance(draw, 50)) return history;
  // Let a read return any written value, which may take a chain of operations with an unknown outcome.
  const written = history.flatMap(({ input }) =>
    input.f === 'read' ? [] : input.f === 'cas' ? input.to : input.value,
  );
  const read = history.findLast(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  const output = { value: written[draw(written.length + 1)] ?? initialNumber };
  return history.map((each) => (each === read ? { ...each, output } : each));
}
