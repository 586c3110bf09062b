/**
 * Finds a snapshot transfer that made progress, but slowly. The lab's time limits assume a small state. With a large
 * one, a correct node that sends small chunks may not finish before the leader compacts its log again.
 */
import type { Facts } from '../../check/facts/facts.ts';
import { seconds } from '../../check/format.ts';
import type { Evidence } from '../../check/property.ts';

const chunksMin = 20;
const slowNs = 1e9;

interface Transfer {
  readonly beganNs: number;
  readonly lastNs: number;
  readonly offset: number;
  /** A chunk that is merely sent again does not count. */
  readonly chunks: number;
}

export function slowSnapshot({ plan, messages = [] }: Facts): Evidence | undefined {
  if (plan.workload.name === 'registers') return undefined;
  const transfers = new Map<string, Transfer>();
  for (const line of messages) {
    if (!('call' in line) || line.call.type !== 'InstallSnapshot') continue;
    const { time, from, to } = line;
    const { offset, done } = line.call;
    const known = transfers.get(to);
    const before =
      known !== undefined && time - known.lastNs < slowNs ? known : { beganNs: time, offset, chunks: 0 };
    const chunks = before.chunks + Number(offset > before.offset);
    if (chunks >= chunksMin && time - before.beganNs >= slowNs)
      return {
        summary: `At ${seconds(time)}, ${from} had sent ${chunks} chunks of a snapshot to ${to} in ${seconds(time - before.beganNs)}. Such slow transfers can explain what follows. Send larger chunks, or use test --workload registers.`,
        events: [],
      };
    if (done) transfers.delete(to);
    else transfers.set(to, { beganNs: before.beganNs, lastNs: time, offset, chunks });
  }
  return undefined;
}
