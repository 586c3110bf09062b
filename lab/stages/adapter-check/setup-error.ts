/** The text of a set-up error. */
import type { RawExchange } from '../../adapters/transcript.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { exceptionRows } from '../../results/report/node-output.ts';
import { LabError } from '../../support/lab-error.ts';
import { redact } from '../../support/secrets.ts';

const problems = {
  exited: ['a node exited before the test began', 'Check the command and its arguments against the output.'],
  'not-ready': [
    'a node did not become ready at its first start',
    "Check that it listens on the address and port that the adapter gives it, and check the adapter's requests. If it is only slow, set startMs in the adapter.",
  ],
  'no-write': [
    'no node accepted a write',
    "Check the write's method, URL, port and body. If the nodes have no leader, check their peer addresses, their join flags and the adapter's electionMs.",
  ],
  'unseen-success': [
    'a write took effect, but its response does not count as a success',
    'Make the write recognize this response.',
  ],
  'no-read': [
    'a write counted as successful, but every read of its key fails',
    "Check the read's method, URL and body, and where it looks for the value. Check also that the write's response is a success.",
  ],
  'lost-write': [
    'a write counted as successful, but no node returns its value',
    'Check that the write and the read name the same key, and that a response such as "not leader" does not count as a success.',
  ],
  'wrong-value': [
    'a read returned a value that was never written',
    'Extract and decode exactly the value. A missing key must be read as missing (null), and an error as an error.',
  ],
  'shared-key': ["a read returned another key's value", 'Send the key in both the write and the read.'],
  'missing-key': [
    'a key that was never written is not read as missing',
    "Make the read recognize the store's response for a missing key.",
  ],
  overwrite: [
    'a second write to a key did not replace its value',
    'Use a request that both creates and updates a key.',
  ],
  'not-replicated': [
    'a node keeps reading a written key as missing',
    'If its response is an error, do not read that as a missing key. Otherwise the node has probably not joined the cluster: check its peer addresses and join flags.',
  ],
  'not-joined': [
    'a node serves no read, names no leader, and has sent nothing to its peers',
    'Check its port, its peer addresses and its join flags.',
  ],
  cas: [
    'a compare-and-set did not give the expected result',
    'It must swap exactly if the key has the expected value, and an error must not count as either result. Correct it, or remove it from the adapter.',
  ],
  append: [
    'two appends to a new key were not read back as one text',
    'An append must create a missing key, and add to the end of its value without a separator. Correct it, or remove it from the adapter.',
  ],
  'not-voters': [
    'the nodes that joined accept no write while the first node is cut off',
    'Make them join as voters.',
  ],
  add: [
    'a new node could not be added to a healthy cluster',
    "Check the adapter's members: the requests, the responses that count as a success, and the list. A new node's arguments must not bootstrap a cluster, and must not assume that n1 is the leader.",
  ],
  remove: [
    'a follower could not be removed from a healthy cluster',
    "Check the adapter's members: the request, the responses that count as a success, and the list.",
  ],
  rejoin: [
    'a removed node could not be added again, and the cluster has no spare node',
    "Check the adapter's members. If the store accepts only a node without data, set rejoin to empty. If it never reuses a name, leave the cluster's size open, or remove members.",
  ],
  'not-changed': [
    'an addition and a removal counted as successful, but a majority of the new voters accepts no write',
    'Check that an error does not count as a success. If a new node is only a learner, add promote or set to the members.',
  ],
  status: [
    'the statuses do not show one cluster with one leader',
    'Each needs a role, such as leader or follower. A term is a whole number, and a leader is a name such as n1. Correct the status, or remove it from the adapter.',
  ],
} as const;

export type SetupProblem = keyof typeof problems;

export function describeSetupProblem(problem: SetupProblem): string {
  return problems[problem][0];
}

/** The problems that a service causes if it runs, but is no member of the cluster. */
const problemsOfOutsiders: readonly SetupProblem[] = [
  'not-ready',
  'not-replicated',
  'not-joined',
  'not-voters',
  'status',
];

/** Adds the advice for a Compose file, whose nodes the lab may have inferred. */
export function suggestServices(error: unknown): void {
  if (error instanceof SetupError && problemsOfOutsiders.includes(error.problem))
    error.message +=
      '\n\nIf the Compose file has spare services that do not join the cluster, list only the members as "services" in the adapter.';
}

/** An operation, what the adapter sent and received for it, and what the adapter made of that. */
export interface ShownCall {
  readonly node: NodeId;
  readonly operation: string;
  readonly exchanges: readonly RawExchange[];
  readonly result: string;
}

const outputLinesMax = 12;

export class SetupError extends LabError {
  readonly problem: SetupProblem;
  /** The requests and responses that show the problem, as lines. */
  readonly exchanges: readonly string[];

  constructor(
    problem: SetupProblem,
    calls: readonly ShownCall[],
    printed?: { readonly node: NodeId; readonly output: string },
  ) {
    const [what, fix] = problems[problem];
    const paragraphs = [
      `Set-up error: ${what}. There is no verdict on the store.`,
      ...describeCalls(calls),
      ...(printed ? [describeOutput(printed.node, redact(printed.output))] : []),
      `${fix} If the set-up is right, this may be a bug of the store. See docs/reference/yaml-adapter.md#the-adapter-check.`,
    ];
    super('usage', paragraphs.join('\n\n'));
    this.problem = problem;
    this.exchanges = describeCalls(calls).flatMap((text) => text.split('\n'));
  }
}

/** Calls that differ only in their node are shown once. */
function describeCalls(calls: readonly ShownCall[]): string[] {
  const nodesByText = new Map<string, NodeId[]>();
  for (const { node, operation, exchanges, result } of calls) {
    const raw = exchanges.flatMap(({ request, response }) => [
      `request   ${request}`,
      `response  ${response}`,
    ]);
    const text = [operation, ...raw, `result    ${exchanges.reduce(withoutQuotation, result)}`].join(
      '\n    ',
    );
    nodesByText.set(text, [...(nodesByText.get(text) ?? []), node]);
  }
  return [...nodesByText].map(([text, nodes]) => `  ${nodes.toSorted().join(', ')}: ${text}`);
}

/** An adapter's error quotes the exchange, which would hide its advice. Both cut a long response, but at different places. */
function withoutQuotation(result: string, { request, response }: RawExchange): string {
  const isCut = response.endsWith('…');
  const [before, after] = result.split(`${request} returned ${isCut ? response.slice(0, -1) : response}`);
  return after === undefined
    ? result
    : `${before}the response above${isCut ? after.replace(/^.*?…/, '') : after}`;
}

/** A program that rejects a flag names it first, and then prints its usage. So both ends are kept. */
function describeOutput(node: NodeId, output: string): string {
  if (output.trim() === '') return `  ${node} printed nothing.`;
  const lines = output.trim().split('\n');
  if (lines.length > outputLinesMax) lines.splice(outputLinesMax / 3, lines.length - outputLinesMax, '…');
  const exception = exceptionRows({ logs: new Map(), atExit: { output } });
  const rows = exception.map(([label, text]) => `\n  ${label.padEnd(10)}${text}`);
  return [`  ${node} printed:`, ...lines].join('\n    ') + rows.join('');
}
