/**
 * Says in plain words what held in a run. A sentence is built from the counts of what its property examined, so a
 * sub-check that was skipped adds no claim.
 */
import type { Concern } from '../../check/check-result.ts';
import { listed } from '../../check/format.ts';
import type { PropertyResult } from '../../check/property.ts';
import { describeExamined } from '../../support/check-outcome.ts';
import { markdownText } from './markdown.ts';

type Passed = Extract<PropertyResult, { outcome: 'passed' }>;

export interface HeldGroup {
  readonly title: string;
  /** `name` is the property's name in `results.json`, in JUnit and in a file of expected failures. */
  readonly checks: readonly { readonly name: string; readonly sentence: string }[];
}

/** Formats the examined items of a kind, such as `['3 writes']`. The list is empty if there were none. */
type Count = (kind: string, one: string, many?: string) => string[];

/** Returns a clause about the items, or none if there are no items. */
function about(items: readonly string[], clause: (list: string) => string): string[] {
  return items.length === 0 ? [] : [clause(listed(items))];
}

const clauses: Readonly<Record<string, (count: Count, result: Passed) => string[]>> = {
  linearizable: (count) =>
    about(count('operations', 'operation'), (all) =>
      count('final reads', 'read').length === 0
        ? `${all} showed no stale read and no lost write`
        : `${all} showed linearizable writes, no lost write and no invented value; local reads may be stale`,
    ),
  'linearizable-writes': (count) =>
    about(count('operations', 'operation'), (all) => `${all} showed no lost write`),
  workload: (count) =>
    about(count('operations', 'operation'), (all) => `The workload's own check accepted ${all}`),
  quorum: (count) =>
    about([...count('writes', 'write'), ...count('changes', 'change')], (all) => {
      const [onHalf] = count('commits on half', 'request');
      return onHalf === undefined
        ? `Nothing succeeded without a majority (${all} tried)`
        : `${onHalf} succeeded on exactly half of the voters, and none on fewer (${all} tried)`;
    }),
  messages: (count) => about(count('calls', 'RPC'), (all) => `${all} showed no violation of Raft's rules`),
  alive: (count) => about(count('starts', 'start'), (all) => `No node exited unexpectedly (${all})`),
  answers: (count) =>
    about(
      [...count('responses', 'response'), ...count('statuses', 'status', 'statuses')],
      (all) => `${all} had a valid format`,
    ),
  'status-promises': (count) => {
    const agreed = [
      ...count('leaderships', 'leader'),
      ...count('hashes', 'state hash', 'state hashes'),
      ...count('digests', 'digest'),
    ];
    return about(
      agreed.length > 0 ? agreed : count('status pairs', 'comparison'),
      (all) => `The nodes' statuses were consistent (${all})`,
    );
  },
  compaction: (count) => [
    ...about([...count('logs', 'log'), ...count('disks', 'disk')], (all) => `${all} ended within bounds`),
    ...about(count('catch-ups', 'time'), (all) => `a node caught up ${all}`),
  ],
  budget: (count) => about(count('bytes', 'byte'), (all) => `No node flooded its peers (${all} sent)`),
  converges: (count, { skipped = [] }) => {
    const leader = skipped.some(({ name }) => name === 'converges/leader') ? '' : ' and kept its leader';
    return about(
      count('quiet phases', 'period'),
      (all) => `An idle majority accepted a write${leader} (${all})`,
    );
  },
  recovers: (_, { evidence }) => evidence.map(({ summary }) => summary.replace(/\.$/, '')),
  available: (count) =>
    about(
      ['read', 'write'].flatMap((kind) =>
        about(count(`${kind} intervals`, 'period'), (all) => `${kind}s (${all})`),
      ),
      (all) => `A healthy majority served ${all}`,
    ),
  membership: (count) => {
    const completed = [
      ...about(count('changes', 'membership change'), (all) => `${all} completed`),
      ...about(count('new voters', 'new voter'), (all) => `${all} caught up`),
    ];
    return completed.length > 0
      ? completed
      : about(count('refusals', 'refused membership change'), (all) => `${all} had no effect`);
  },
  'every-voter-counts': (count) =>
    about(count('final reads', 'read'), (all) => `${all} succeeded with one voter cut off at a time`),
  'all-data': (count) =>
    about(
      count('keys', 'key'),
      (all) => `At the end, the lab read ${all} back through ${listed(count('voters', 'voter'))}`,
    ),
  coverage: (count) =>
    about(count('requirements', 'requirement'), (all) => `The run met ${all} for enough faults and load`),
  lab: (count) =>
    about(count('events', 'event'), (all) => `The lab recorded ${all} without an error of its own`),
};

const groups: readonly (readonly [title: string, concerns: readonly Concern[]])[] = [
  ['Safety', ['safety']],
  ['Progress', ['liveness']],
  ['The test itself', ['coverage', 'lab']],
];

function sentenceOf(result: Passed): string {
  const count: Count = (kind, one, many = `${one}s`) => {
    const items = result.examined[kind];
    return items === undefined ? [] : [`${items.toLocaleString('en-US')} ${items === 1 ? one : many}`];
  };
  const text = clauses[result.name]?.(count, result).join('; ') ?? '';
  return text === ''
    ? `No violation was found (${describeExamined(result.examined)})`
    : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns a sentence for each property that passed. */
export function heldGroups(properties: readonly PropertyResult[]): HeldGroup[] {
  const passed = properties.filter((result) => result.outcome === 'passed');
  return groups.flatMap(([title, concerns]) => {
    const own = concerns.flatMap((wanted) => passed.filter(({ concern }) => concern === wanted));
    const checks = own.map((result) => ({ name: result.name, sentence: sentenceOf(result) }));
    return checks.length === 0 ? [] : { title, checks };
  });
}

/** Returns the blocks for `summary.md`. */
export function heldMarkdown(held: readonly HeldGroup[]): string[] {
  return held.flatMap(({ title, checks }) => [
    `**${title}**`,
    checks.map(({ name, sentence }) => `- ✓ ${markdownText(sentence)} · \`${name}\``).join('\n'),
  ]);
}
