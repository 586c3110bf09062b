/**
 * Computes a rubric's digest as the lab's first release did. Journals from that release identify their rubric
 * by this digest.
 *
 * The first release had fewer properties and contract sections, and named some sections differently. So the
 * rubric is converted to that older form before it is hashed.
 */
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { formerSections } from '../../../formats/migrate/names.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Item, Rubric } from './rubric.ts';

const sections = [
  ...['readiness', 'status', 'registers', 'compare-and-set', 'values', 'keys', 'errors'],
  ...['asking-a-node-that-does-not-lead', 'what-the-lab-believes', 'reading', 'connections', 'exactly-once'],
  ...['calls-that-change-the-cluster', 'membership', 'snapshots', 'leadership-transfer', 'ends'],
  ...['what-else-a-run-asks-for', 'what-is-held-against-it'],
];
const properties = [
  ...['linearizable', 'alive', 'answers', 'status-promises', 'recovers', 'available', 'membership'],
  ...['every-voter-counts', 'compaction', 'budget', 'coverage', 'lab', 'linearizable-writes'],
];
/** The default workload of a plan in the first release. `workloadNow` is the current default. */
const workload: Plan['workload'] = { name: 'registers', rate: 300, concurrency: 9, keys: 5 };
const workloadNow = { ...workload, concurrency: 30 };

const formerNames = new Map([...formerSections].map(([then, now]) => [now, then]));

export function formerDigest({ title, parts }: Rubric): string {
  const then = parts.map(({ name, says, judgedBy, items }) => ({
    name,
    says,
    judgedBy: judgedBy.filter((property) => properties.includes(property)),
    items: items.map(formerItem),
  }));
  return hash('sha256', JSON.stringify({ title, parts: then })).slice(0, 16);
}

function formerItem(item: Item): Item {
  if (item.kind === 'contract') {
    const named = item.sections.map((section) => formerNames.get(section) ?? section);
    return { ...item, sections: named.filter((section) => sections.includes(section)) };
  }
  if (item.kind === 'rules') return item;
  const hasDefault = isDeepStrictEqual(item.plan.workload, workloadNow);
  return hasDefault ? { ...item, plan: { ...item.plan, workload } } : item;
}
