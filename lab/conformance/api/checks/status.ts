/** `GET /status`, field by field, at every node that answers it. */
import * as z from 'zod';
import { inSection, type Check } from '../check.ts';
import { features } from '../../../formats/history/features.ts';
import { statusSchema } from '../../../formats/history/history.ts';
import { describeOutcome, jsonObjectOf, type Exchange } from '../exchange.ts';
import { expectObject } from '../expectations.ts';
import { Mismatch, NotTriedError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

const name = z.string().min(1);
const different = <Item extends z.ZodType>(item: Item) =>
  z.array(item).refine((items) => new Set(items).size === items.length);
/** The lab puts up with other names in the status of a node that it tests. */
const fields = statusSchema.required().extend({
  leader: name.nullable(),
  features: different(z.enum(features)),
  voters: different(name),
  learners: different(name),
}).shape;
type Field = keyof typeof fields;
const isAsWorded = (field: Field, value: unknown): boolean => fields[field].safeParse(value).success;

const places = ['snapshotIndex', 'appliedIndex', 'commitIndex', 'lastLogIndex'] as const;
const index = 'an integer ≥ 0';

const inWords = (value: unknown): string => (value === undefined ? 'no such field' : JSON.stringify(value));

/** A node that did not come up was ended by the lab, and has been judged already. */
function upIn({ running }: ExaminedNodes): ExaminedNodes['running'] {
  if (running.length > 0) return running;
  throw new NotTriedError('earlier-failure', 'no node came up (see the check "starts")');
}

async function statuses(nodes: ExaminedNodes): Promise<readonly Exchange[]> {
  const answers = await nodes.statuses(upIn(nodes));
  const readable = answers.filter((answer) => jsonObjectOf(answer) !== undefined);
  if (readable.length > 0) return readable;
  throw new NotTriedError('earlier-failure', 'no node answered GET /status with a JSON object');
}

/** Every node has the field, as the contract words it. */
const requires =
  (
    field: Field,
    expected: string,
    holds = (value: unknown, _node: string, _role: unknown): boolean => isAsWorded(field, value),
  ) =>
  async (nodes: ExaminedNodes): Promise<void> => {
    for (const answer of await statuses(nodes)) {
      const { [field]: value, role } = jsonObjectOf(answer) ?? {};
      if (holds(value, answer.node, role)) continue;
      throw new Mismatch(`"${field}": ${expected}`, `"${field}": ${inWords(value)}`, [answer]);
    }
  };

/** The same for fields that a node may leave out. The lab can use them, so it says which are missing. */
const expects =
  (expected: string, ...some: readonly Field[]) =>
  async (nodes: ExaminedNodes): Promise<void> => {
    for (const field of some)
      await requires(field, expected, (value) => value === undefined || isAsWorded(field, value))(nodes);
    const answers = (await statuses(nodes)).map(jsonObjectOf);
    const missing = some.filter((field) => answers.some((answer) => answer?.[field] === undefined));
    if (missing.length === 0) return;
    throw new NotTriedError('unreported', `/status leaves out ${missing.join(', ')}, which the lab can use`);
  };

export const statusChecks = inSection({ section: 'status', triesAnyway: true }, [
  {
    name: 'status-is-an-object',
    says: 'Every node answers GET /status with 200 and a JSON object, at any time, from local state.',
    hint: 'Answer from memory, without asking the leader and without waiting for one.',
    run: async (nodes) => {
      for (const node of upIn(nodes)) {
        expectObject(await nodes.status(node), '200 with a JSON object');
      }
    },
  },
  {
    name: 'status-id',
    says: 'id is the node’s name, RAFT_ID.',
    hint: 'Take the name from RAFT_ID, and not from the host, the port, or the place in RAFT_PEERS.',
    run: requires('id', 'the name in RAFT_ID', (value, node) => value === node),
  },
  {
    name: 'status-role',
    says: 'role is leader, follower, candidate, learner or idle.',
    hint: 'Role names are lower case, and a pre-candidate is a candidate.',
    run: requires('role', 'leader, follower, candidate, learner or idle'),
  },
  {
    name: 'status-term',
    says: 'term is an integer, not negative.',
    hint: 'Write it as a JSON number, not as a string.',
    run: requires('term', index),
  },
  {
    name: 'status-leader',
    says: 'leader is the name of the node that leads in this term, or null.',
    hint: 'Give a name out of RAFT_PEERS, not an address; null when unknown, and do not leave the field out. A leader names itself.',
    run: requires('leader', 'a node’s name or null', (value, node, role) =>
      role === 'leader' ? value === node : isAsWorded('leader', value),
    ),
  },
  {
    name: 'status-features',
    says: 'features is an array of the names of the features that the lab may use.',
    hint: `The names are ${features.join(', ')}. An empty array is fine.`,
    run: requires('features', `an array out of ${features.join(', ')}`),
  },
  {
    name: 'status-log-places',
    says: 'commitIndex, appliedIndex, lastLogIndex and snapshotIndex are integers, in one consistent picture.',
    hint: 'Take all fields at one moment: snapshotIndex ≤ appliedIndex ≤ commitIndex ≤ lastLogIndex. A snapshot moves all four.',
    run: async (nodes) => {
      await expects(index, ...places)(nodes);
      for (const answer of await statuses(nodes)) {
        const values = places.map((place) => Number(jsonObjectOf(answer)?.[place]));
        if (values.every((value, position) => value >= (values[position - 1] ?? 0))) continue;
        throw new Mismatch(places.join(' ≤ '), values.join(', '), [answer]);
      }
    },
  },
  {
    name: 'status-applied-hash',
    says: 'appliedHash is a string: a hash of everything that was applied.',
    hint: 'Chain it: hash the previous hash with the entry, at each entry applied, and keep it in snapshots.',
    run: expects('a string', 'appliedHash'),
  },
  {
    name: 'status-counters',
    says: 'snapshotsInstalled and electionsStarted count since the process started.',
    hint: 'Write them as JSON numbers.',
    run: expects(index, 'snapshotsInstalled', 'electionsStarted'),
  },
  {
    name: 'status-configuration',
    says: 'A node with the feature membership reports voters, learners and configIndex.',
    hint: 'Report the configuration that is in force on this node, and the log index of its entry.',
    feature: 'membership',
    run: async (nodes) => {
      await requires('voters', 'an array of names')(nodes);
      await requires('learners', 'an array of names')(nodes);
      await requires('configIndex', index)(nodes);
    },
  },
]);

/** Judged once more at the end, over everything that was seen. */
export const statusNeverGoesBack: Check = {
  name: 'status-never-goes-back',
  says: 'term, commitIndex, appliedIndex and snapshotIndex never go back while a process lives; term and snapshotIndex never at all.',
  section: 'promises',
  hint: 'term must be on disk before it is reported or sent to anyone; the snapshot is found again at the start.',
  triesAnyway: true,
  run: ({ records }) => {
    const [step] = records.stepsBack;
    if (step === undefined)
      return {
        counts: { comparisons: records.comparisons },
        ifNone: 'no node reported a term or an index twice',
      };
    throw new Mismatch(`${step.field} at least as high as before`, describeOutcome(step.after), [
      step.before,
      step.after,
    ]);
  },
};
