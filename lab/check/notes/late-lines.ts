/** Late lines are no use: a buffer dies with its process. */
import { lateNode } from '../diagnosis/trace-violations.ts';
import type { Facts } from '../facts/facts.ts';

export function lateLines(facts: Facts): string | undefined {
  const node = lateNode(facts);
  if (node === undefined) return undefined;
  return `${node} prints its lines late or not all of them, so that they cannot say which rule is broken. Each has to leave the process at once (docs/trace.md).`;
}
