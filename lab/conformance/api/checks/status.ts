/** Checks each field of `GET /status`, on every node that responds. */
import * as z from 'zod';
import { inSection, type ApiCheck, type ExaminedCounts } from '../check.ts';
import type { Comparisons } from '../records.ts';
import { features } from '../../../formats/plan/features.ts';
import { statusSchema } from '../../../formats/history/history.ts';
import { describeOutcome, isFromAdapter, jsonObjectOf, type Exchange } from '../exchange.ts';
import { expectObject, worded } from '../expectations.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import { unreportedByAdapter } from '../unreported.ts';

const name = z.string().min(1);
const distinct = <Item extends z.ZodType>(item: Item) =>
  z.array(item).refine((items) => new Set(items).size === items.length);
/**
 * The schemas of the status fields. They are stricter than those used by `raft-lab test`, which for example
 * ignores unknown feature names.
 */
const fields = statusSchema.required().extend({
  leader: name.nullable(),
  features: distinct(z.enum(features)),
  voters: distinct(name),
  learners: distinct(name),
}).shape;
type Field = keyof typeof fields;
const isValidField = (field: Field, value: unknown): boolean => fields[field].safeParse(value).success;

const logIndexFields = ['snapshotIndex', 'appliedIndex', 'commitIndex', 'lastLogIndex'] as const;
const index = 'an integer ≥ 0';

const describeValue = (value: unknown): string =>
  value === undefined ? 'no such field' : JSON.stringify(value);

/**
 * Returns the running nodes, and skips the check if there are none. Nodes that failed to start can be ignored
 * here, because the check `starts` has already reported them.
 */
function runningNodes({ running }: ExaminedNodes): ExaminedNodes['running'] {
  if (running.length > 0) return running;
  throw new SkipError('earlier-failure', 'no node started (see the check "starts")');
}

function requireStatus(response: Exchange): void {
  if (isFromAdapter(response) && jsonObjectOf(response)?.hasStatus === false)
    throw new SkipError('unreported', 'the adapter has no status');
}

async function statuses(nodes: ExaminedNodes): Promise<readonly Exchange[]> {
  const responses = await nodes.statuses(runningNodes(nodes));
  const readable = responses.filter((response) => jsonObjectOf(response) !== undefined);
  readable.forEach(requireStatus);
  if (readable.length > 0) return readable;
  throw new SkipError('earlier-failure', 'no node responded to GET /status with a JSON object');
}

/** Builds a check that every node reports a valid value for a required field. */
const requires =
  (
    field: Field,
    expected: string,
    accepts = (value: unknown, _node: string, _role: unknown): boolean => isValidField(field, value),
  ) =>
  async (nodes: ExaminedNodes): Promise<void> => {
    for (const response of await statuses(nodes)) {
      const { [field]: value, role } = jsonObjectOf(response) ?? {};
      if (accepts(value, response.node, role)) continue;
      if (value === undefined && !nodes.guarantees.reportsExactStatus) throw unreportedByAdapter([field]);
      throw new Mismatch(`"${field}": ${expected}`, `"${field}": ${describeValue(value)}`, [response], {
        summary: `the field "${field}" in the status of ${response.node} is ${describeValue(value)}, but must be ${expected}`,
      });
    }
  };

/**
 * Builds a check of optional status fields. If a node omits any of them, the check is skipped, and the reason
 * names the missing fields.
 */
const optional =
  (expected: string, ...names: readonly Field[]) =>
  async (nodes: ExaminedNodes): Promise<void> => {
    for (const field of names)
      await requires(field, expected, (value) => value === undefined || isValidField(field, value))(nodes);
    const responses = (await statuses(nodes)).map(jsonObjectOf);
    const missing = names.filter((field) => responses.some((response) => response?.[field] === undefined));
    if (missing.length === 0) return;
    if (!nodes.guarantees.reportsExactStatus) throw unreportedByAdapter(missing);
    throw new SkipError('unreported', `/status omits ${missing.join(', ')}, which other checks can use`);
  };

export const statusChecks = inSection({ section: 'status', runsWithNodesDown: true }, [
  {
    name: 'status-is-an-object',
    says: 'Every node responds to GET /status at any time, from its local state, with 200 and a JSON object.',
    hint: 'Respond from memory. Do not contact the leader or wait for an election.',
    run: async (nodes) => {
      for (const node of runningNodes(nodes)) {
        const response = await nodes.status(node);
        requireStatus(response);
        expectObject(response, worded(response, '200 with a JSON object', 'a status'));
      }
    },
  },
  {
    name: 'status-id',
    says: 'id is the node’s name, RAFT_ID.',
    hint: 'Use RAFT_ID, not the host, the port or the position in RAFT_PEERS.',
    run: requires('id', 'the name in RAFT_ID', (value, node) => value === node),
  },
  {
    name: 'status-role',
    says: 'role is leader, follower, candidate, learner or idle.',
    hint: 'Role names are lower case. Report a pre-candidate as candidate.',
    run: requires('role', 'leader, follower, candidate, learner or idle'),
  },
  {
    name: 'status-term',
    says: 'term is a non-negative integer.',
    hint: 'Write the term as a JSON number, not as a string.',
    run: requires('term', index),
  },
  {
    name: 'status-leader',
    says: 'leader is the name of the leader of the current term, or null.',
    hint: 'Report a name from RAFT_PEERS, not an address. If the leader is unknown, report null instead of omitting the field. A leader reports its own name.',
    run: requires('leader', 'a node’s name or null', (value, node, role) =>
      role === 'leader' ? value === node : isValidField('leader', value),
    ),
  },
  {
    name: 'status-features',
    says: 'features is an array of the optional features that the node implements.',
    hint: `The names are ${features.join(', ')}. An empty array is fine.`,
    run: requires('features', `an array of distinct names from ${features.join(', ')}`),
  },
  {
    name: 'status-log-places',
    says: 'commitIndex, appliedIndex, lastLogIndex and snapshotIndex are integers that are consistent with each other.',
    hint: 'Read all four fields atomically, so that snapshotIndex ≤ appliedIndex ≤ commitIndex ≤ lastLogIndex. Installing a snapshot updates all four.',
    run: async (nodes) => {
      await optional(index, ...logIndexFields)(nodes);
      for (const response of await statuses(nodes)) {
        const values = logIndexFields.map((field) => Number(jsonObjectOf(response)?.[field]));
        if (values.every((value, position) => value >= (values[position - 1] ?? 0))) continue;
        // A store may forget its commit index in a restart, or commit an entry before its own disk has it.
        if (!nodes.guarantees.reportsExactStatus)
          throw new SkipError(
            'no-evidence',
            `${response.node} reported ${logIndexFields.map((field, at) => `${field} ${values[at]}`).join(', ')}`,
            'Raft allows that order. Check that the adapter selects the right fields.',
          );
        throw new Mismatch(logIndexFields.join(' ≤ '), values.join(', '), [response], {
          summary: `the log indexes in the status of ${response.node} are out of order: ${values.join(', ')}`,
        });
      }
    },
  },
  {
    name: 'status-applied-hash',
    says: 'appliedHash is a string: a hash of all applied entries.',
    hint: 'Use a hash chain: when you apply an entry, hash it together with the previous hash. Include the hash in snapshots.',
    run: optional('a string', 'appliedHash'),
  },
  {
    name: 'status-counters',
    says: 'snapshotsInstalled and electionsStarted are counts since the process started.',
    hint: 'Write them as JSON numbers.',
    run: optional(index, 'snapshotsInstalled', 'electionsStarted'),
  },
  {
    name: 'status-configuration',
    says: 'A node with the feature membership reports voters, learners and configIndex.',
    hint: 'Report the configuration that this node currently uses, and the log index of its entry.',
    feature: 'membership',
    run: async (nodes) => {
      await requires('voters', 'an array of names')(nodes);
      await requires('learners', 'an array of names')(nodes);
      await requires('configIndex', index)(nodes);
    },
  },
]);

/** The checks that run last, and examine the `/status` responses that all earlier checks received. */
export const monotonicChecks: readonly ApiCheck[] = [
  {
    name: 'status-never-goes-back',
    says: 'term, commitIndex, appliedIndex and snapshotIndex never decrease while a process runs.',
    section: 'promises',
    hint: 'Ignore a term, a commit index or a snapshot that is older than your own.',
    runsWithNodesDown: true,
    run: ({ records }) =>
      requireNoDecrease(records.comparisons.withinIncarnation, 'no node reported a term or an index twice'),
  },
  {
    name: 'status-survives-restart',
    says: 'term and snapshotIndex do not decrease across a restart.',
    section: 'ends',
    hint: 'Persist the term before you report it or send it to a peer, and load the snapshot at startup.',
    runsWithNodesDown: true,
    run: ({ records }) =>
      requireNoDecrease(
        records.comparisons.acrossRestarts,
        'no node reported a term before and after a restart',
      ),
  },
];

function requireNoDecrease({ count, firstDecrease }: Comparisons, skipReason: string): ExaminedCounts {
  if (firstDecrease === undefined) return { counts: { comparisons: count }, skipReason };
  const { field, before, after } = firstDecrease;
  throw new Mismatch(`${field} not to decrease`, describeOutcome(after), [before, after], {
    summary: `the ${field} of ${after.node} went back from ${String(jsonObjectOf(before)?.[field])} to ${String(jsonObjectOf(after)?.[field])}`,
  });
}
