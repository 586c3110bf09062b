import { printedSince } from '../../formats/history/free-form-lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Flow } from '../../network/links.ts';
import type { RunContext } from '../run-context.ts';
import { unconfirmed, type Miss } from './miss.ts';
import { polled, pushed, type WaitScope } from './wait-scope.ts';

type Matches = (node: NodeId, line: string) => boolean;
type Printed = readonly [node: NodeId, line: string];

/** Later words of a line are mostly its arguments. */
const kindWordsMax = 12;
const kindCharactersMax = 400;

/**
 * Performs `wait NODES prints`, for a new kind of line if there is no pattern. The flow leads from the node that printed
 * the line to the first other node that it names, or else to itself.
 */
export async function untilPrinted(
  context: RunContext,
  scope: WaitScope,
  pattern: string | undefined,
): Promise<Flow | false | Miss> {
  if (pattern === undefined && context.cluster.printListeners === undefined)
    return unconfirmed('this cluster does not report each printed line');
  const printed = await (pattern === undefined
    ? newKind(context, scope)
    : matching(context, scope, new RegExp(pattern)));
  if (printed === false) return false;
  const [from, line] = printed;
  const named = line.split(/\W+/).find((word) => word !== from && context.plan.nodes.includes(word));
  return { from, to: named ?? from };
}

function matching(context: RunContext, scope: WaitScope, pattern: RegExp): Promise<Printed | false> {
  const matches: Matches = (node, line) => scope.nodes.includes(node) && pattern.test(line);
  const search = async (): Promise<Printed | false> =>
    (await linesOf(context, scope.nodes, scope.sinceNs)).find((printed) => matches(...printed)) ?? false;
  if (context.cluster.printListeners === undefined) return polled(context, scope, search);
  return pushed(context, scope, async (signal) => {
    const next = nextLine(context, matches, signal);
    const earlier = await search();
    return earlier === false ? next : earlier;
  });
}

async function newKind(context: RunContext, scope: WaitScope): Promise<Printed | false> {
  const kinds = new Set((await linesOf(context, context.plan.nodes, 0)).map(([, line]) => kindOf(line)));
  const isNew: Matches = (node, line) => {
    const { size } = kinds;
    return kinds.add(kindOf(line)).size > size && scope.nodes.includes(node);
  };
  return pushed(context, scope, (signal) => nextLine(context, isNew, signal));
}

/** Drops the words that have a digit: times, ids, terms and addresses. */
function kindOf(line: string): string {
  const words = line.slice(0, kindCharactersMax).split(/[^\p{L}\d]+/u);
  return words
    .filter((word) => /^\D+$/.test(word))
    .slice(0, kindWordsMax)
    .join(' ');
}

async function linesOf(
  { cluster }: RunContext,
  nodes: readonly NodeId[],
  sinceNs: number,
): Promise<Printed[]> {
  const read = async (node: NodeId): Promise<Printed[]> =>
    printedSince(await cluster.log(node), sinceNs).map((line) => [node, line]);
  return (await Promise.all(nodes.map(read))).flat();
}

function nextLine({ cluster }: RunContext, matches: Matches, signal: AbortSignal): Promise<Printed> {
  return new Promise((resolve) => {
    const listener = (...printed: Printed): void => {
      if (matches(...printed)) resolve(printed);
    };
    cluster.printListeners?.add(listener);
    signal.addEventListener('abort', () => cluster.printListeners?.delete(listener));
  });
}
