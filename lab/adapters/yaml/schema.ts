/** The fields of a YAML adapter (docs/reference/yaml-adapter.md). `make golden` generates docs/adapter.schema.json from them. */
import * as z from 'zod';
import { localReads } from '../../formats/history/history.ts';
import { intendedName } from '../../support/similar-names.ts';
import type { TlsOptions } from '../endpoint.ts';
import { clientOperations } from '../client-program/protocol.ts';
import type { Copy } from './named-files.ts';

export const nodesMax = 15;

function notText({ input }: { readonly input?: unknown }): string {
  if (input === undefined) return 'is missing';
  if (input === null) return "has no value. Write '' for an empty text, and quote a text that starts with #";
  if (Array.isArray(input))
    return "expected one line of text, found a list. Join its items, or put a text that starts with [ in 'single quotes'";
  return typeof input === 'object'
    ? "expected text. If it starts with {, put it in 'single quotes'"
    : "expected text. Put it in 'single quotes'";
}

function mappingOf<Value extends z.ZodType>(value: Value, key = z.string()): z.ZodRecord<z.ZodString, Value> {
  return z.record(key, value, {
    error({ code, input }) {
      if (code !== 'invalid_type') return undefined;
      return `expected lines such as "NAME: value"${Array.isArray(input) ? ', found a list. Remove the dashes, and write ": " for "="' : ''}`;
    },
  });
}

const orQuoteIt = ", or put a text that starts with { in 'single quotes'";
const text = z.string({ error: notText });
const name = text.trim().min(1, 'is empty');
const scalar = z.union([z.string(), z.number(), z.boolean()], { error: notText }).transform(String);
const milliseconds = z.int().min(10).max(600_000);

/** An object whose error for an unknown field says what to write instead. */
function fieldsOf<Shape extends z.ZodRawShape>(
  shape: Shape,
  advice = '',
): z.ZodObject<Shape, z.core.$strict> {
  const known = Object.keys(shape);
  return z.strictObject(shape, {
    error(issue) {
      if (issue.code !== 'unrecognized_keys') return `expected fields, such as ${known[0]}`;
      const intended = intendedName(issue.keys[0] ?? '', known);
      return `unknown field. ${intended === undefined ? `Use one of ${known.join(', ')}${advice}` : `Did you mean ${intended}?`}`;
    },
  });
}

function oneOrMore<Item>(item: z.ZodType<Item>, error: string): z.ZodType<Item[]> {
  return z.union([z.array(item).min(1), item.transform((only) => [only])], error);
}

const portNumber = z.int().min(1).max(65_535);
const port = z.union(
  [portNumber, z.string(), z.array(portNumber).min(1).max(nodesMax)],
  "expected a port, such as 8000, '{n+8000}' in quotes, or [8001, 8002, 8003]",
);
const clientPort = port.describe('The client port');

const condition = z.union([
  z.int().min(100).max(599).transform(String),
  z.boolean().transform(String),
  z.string(),
  z
    .record(
      z.string(),
      z.union(
        [z.string(), z.number(), z.boolean(), z.null()],
        'expected one value. For a nested field, write its path: { error.code: 5 }',
      ),
    )
    .refine(
      (fields) => Object.keys(fields).length > 0,
      "{} has no field to compare. For that body, write '{}'",
    ),
]);
const conditions = oneOrMore(
  condition,
  'expected a status, a text, a /pattern/, JSON fields such as { error.code: 5 }, or a list of these',
).meta({ id: 'conditions' });
export type ResponseCondition = z.infer<typeof condition>;

const headers = mappingOf(scalar, z.string().regex(/^[\w-]+$/)).optional();
const request = fieldsOf({ request: name.describe('METHOD /path, and optionally a body'), headers });
export type RequestTemplate = z.infer<typeof request>;
const acknowledged = fieldsOf({
  ...request.shape,
  ok: conditions.optional().describe('What a success looks like'),
});

const expectedRequest = 'expected a request, such as GET /kv/{key}';

/** Accepts `GET /path` for `{ request: GET /path }`. */
function orLine<Fields>(fields: z.ZodType<Fields>): z.ZodType<Fields> {
  return z.union([name.transform((line) => fields.parse({ request: line })), fields], expectedRequest);
}

const selector = (what: string): z.ZodOptional<z.ZodString> =>
  name.optional().describe(`The JSON path or /pattern/ of ${what}`);

const call = fieldsOf({
  request: request.shape.request.optional(),
  command: name
    .optional()
    .describe("In place of request: a command that runs in the node's container or network"),
  headers,
});
/** A request or a command. */
export type StoreCall = z.infer<typeof call>;
const isOneCall = z.refine<StoreCall>(
  (fields) => (fields.request === undefined) !== (fields.command === undefined),
  'needs either request or command',
);

const action = fieldsOf({
  ...call.shape,
  ok: acknowledged.shape.ok,
  keep: mappingOf(name).optional().describe('New placeholders, and where the response has their values'),
});
const memberAction = fieldsOf({
  ...action.shape,
  to: z.enum(['leader', 'member']).optional().describe('The node that receives it; by default, the leader'),
});
const startAction = fieldsOf({
  ...action.shape,
  once: z.boolean().optional().describe('Whether it follows only the first start of n1'),
});
/** A call that changes something. */
export type MutatingCall = z.infer<typeof memberAction> & z.infer<typeof startAction>;

function listOf(item: z.ZodType<MutatingCall>, id: string): z.ZodType<MutatingCall[]> {
  return oneOrMore(orLine(item.check(isOneCall)), `${expectedRequest}, or { command: … }`).meta({ id });
}
const requests = listOf(action, 'requests');
const memberRequests = listOf(memberAction, 'memberRequests');

const nodeName = name.optional().describe("A node's name in that field, if it is neither {id} nor {ip}");

const members = fieldsOf({
  add: memberRequests.describe('Adds the node {id}: as a learner if there is promote or set'),
  promote: memberRequests.describe('Makes the learner {id} a voter'),
  remove: memberRequests.describe('Removes the node {id}'),
  set: memberRequests.describe('Replaces the voters with those of a variable with "all"'),
  ok: conditions.describe('What a committed change looks like'),
  list: orLine(
    fieldsOf({
      ...call.shape,
      each: selector('the members'),
      node: selector("a member's name or address, within its entry"),
      name: nodeName,
      id: selector('its {memberId}, within its entry'),
      isLearner: conditions.optional().describe("What a learner's entry looks like"),
      learners: selector('the learners, if they are listed apart'),
    }).check(isOneCall),
  ).describe('Lists the members'),
  startsFirst: z.boolean().describe('Whether a new node starts before it is added, as it does by default'),
  rejoin: z.enum(['empty', 'with-data', 'never']).describe('How a removed node may be added again'),
  needs: mappingOf(name, z.string().regex(/^n[1-9]\d*$/, 'expected a node, such as n1')).describe(
    'The nodes that the lab must not remove, each with the reason',
  ),
}).partial();

const computed = fieldsOf(
  {
    all: text,
    others: text,
    earlier: text,
    separator: text,
    spares: z.boolean(),
    initial: scalar,
    added: scalar,
  },
  orQuoteIt,
)
  .partial()
  .refine(
    ({ all, others, earlier, initial, added }) =>
      [all, others, earlier, initial ?? added].filter((item) => item !== undefined).length === 1,
    'needs exactly one of all, others and earlier, or else initial and added',
  );
const variable = z.union([scalar, z.array(scalar).min(1), computed], {
  error: (issue) => (issue.input === null ? notText(issue) : 'expected a text or a list'),
});
export type Variable = z.infer<typeof variable>;

export const storeSchema = fieldsOf({
  command: name.describe('Starts one node, without a shell'),
  arguments: text.describe("In place of command: arguments for the image's entrypoint, or for --cmd"),
  image: name.describe('The container image of a node'),
  compose: name.describe('A Compose file that starts the nodes'),
  services: z.array(name).min(1).max(nodesMax).describe('The Compose services that are nodes, n1 first'),
  ignoredServices: z.array(name).describe('The Compose services that the cluster works without'),
  dataFolders: z.array(name).describe('Where a Compose service keeps its data, in its container'),
  keepFiles: z.array(name).describe('What is copied from writable bind mounts, as paths in the container'),
  setupServices: z.array(name).describe('The Compose services that run once, to bootstrap the cluster'),
  port: clientPort,
  env: mappingOf(scalar).describe('Environment variables'),
  files: mappingOf(
    z.union([scalar, fieldsOf({ from: name }, orQuoteIt)], 'expected a text, or { from: FILE }'),
  ).describe("Files for each node's data directory"),
  vars: mappingOf(variable).describe('Further placeholders'),
  nodes: z.int().min(1).max(nodesMax).describe("The cluster's size, if it is fixed"),
  localhost: z.boolean().describe('Whether the nodes listen and dial on localhost'),
  startsInData: z.boolean().describe('Whether a node starts in its data directory, as it does by default'),
  electionMs: z
    .tuple([milliseconds, milliseconds], 'expected [shortest, longest], such as [150, 300]')
    .refine(([min, max]) => min <= max, 'expected the shortest timeout first')
    .describe('The shortest and the longest election timeout'),
  startMs: milliseconds.describe('How long a node may take to start, if it needs more than 20 s'),
  durability: z.enum(['flushed', 'unflushed', 'none']).describe('How the store keeps acknowledged writes'),
  bootstrap: text.describe('Arguments for the first start of n1'),
  join: text.describe('Arguments for the first start of each other node'),
  joinRequest: memberRequests.describe('Requests to n1 that add a node'),
  joinCommand: name.describe('A command that adds a node, and reaches n1 at {address}'),
  startsInOrder: z.boolean().describe('Whether the other nodes start after n1 has accepted a write'),
  setup: requests.describe('Requests before the first operation'),
  afterStart: listOf(startAction, 'startRequests').describe('Requests to a node after each of its starts'),
  https: z
    .union(
      [z.boolean(), fieldsOf({ ca: name, cert: name, key: name, servername: name }).partial()],
      'expected true, or files such as { cert: client.pem, key: client.key }',
    )
    .describe('Whether requests use TLS, and with which PEM files'),
  headers: headers.describe('Headers for every request'),
  read: orLine(
    fieldsOf({
      ...request.shape,
      value: selector('the value'),
      base64: z.boolean().optional().describe('Whether the value is in base64'),
      missing: conditions.optional().describe('What a missing key looks like'),
    }),
  ).describe('Reads {key}'),
  write: orLine(acknowledged).describe('Writes {value} to {key}'),
  cas: fieldsOf({
    ...acknowledged.shape,
    create: name.optional().describe('The request that writes only if the key does not exist'),
    mismatch: conditions.describe('What a failed comparison looks like'),
  }).describe('Writes {value} if {key} holds {from}'),
  append: orLine(acknowledged).describe('Adds {value} to the end of the value of {key}'),
  localReads: localReads.describe('The nodes that serve reads from their own state, which may be behind'),
  status: fieldsOf({
    ...request.shape,
    role: selector('the role'),
    isLeader: conditions.optional().describe("What a leader's status looks like"),
    leader: selector("the leader's name"),
    name: nodeName,
    term: selector('the current term'),
    commitIndex: selector('the commit index'),
    appliedIndex: selector('the last applied index'),
    lastLogIndex: selector('the last index of the log'),
    snapshotIndex: selector("the last index of the node's snapshot"),
    snapshotsInstalled: selector('the number of snapshots that the node has installed from a leader'),
  }).describe("Reports a node's own state"),
  members: members.describe('Membership changes'),
  transfer: memberRequests.describe('Transfers the leadership to the node {id}'),
  survivesPartialPartitions: z
    .boolean()
    .describe('The store has pre-vote and check-quorum, so a stall under a partial partition is a failure'),
  snapshotInstallLine: name.describe(
    "The words or /pattern/ that a node prints when it has installed a leader's snapshot",
  ),
  snapshot: requests.describe('Compacts the log now'),
  maintain: requests.describe("Runs the node's storage maintenance"),
  digest: fieldsOf({
    ...call.shape,
    hash: name.describe("The JSON path or /pattern/ of the hash of the node's own state"),
    index: name.describe('The JSON path or /pattern/ of the log index of exactly that state'),
  })
    .check(isOneCall)
    .describe("Hashes a node's own state"),
  refused: conditions.describe('The responses which guarantee that a request never takes effect'),
  client: name.describe('A client program, in place of the requests'),
  operations: z.array(z.enum(clientOperations)).describe('What the client program supports'),
  wire: z.enum(['rpc', 'etcd', 'hashicorp-raft']).describe('The peer protocol'),
  peerPort: port.describe('The port of the peer protocol'),
})
  .partial()
  .extend({ port: clientPort })
  .meta({ title: 'Raft Lab adapter' });

export type StoreFields = z.infer<typeof storeSchema>;

/** A valid YAML adapter, with the contents of the files that it names. */
export interface Store extends Omit<StoreFields, 'files'> {
  /** The absolute path of the YAML file's folder. */
  readonly folder: string;
  readonly files: Readonly<Record<string, string>>;
  readonly copies: readonly Copy[];
  readonly tls: TlsOptions | undefined;
}
