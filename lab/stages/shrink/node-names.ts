/** Rewrites the names of a scenario, so that fewer lines define them, and less is left to chance. */
import type { NodeId } from '../../formats/history/history.ts';
import { nodesOf, type ActionOf } from '../../scenario/actions/action.ts';
import { keywords } from '../../scenario/line.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';
import { actionsOf, repaired, type Draft } from './draft.ts';
import type { LineRecord } from './executed-lines.ts';

type LetLine = ScenarioLine & ActionOf<'let'>;

interface Binding {
  readonly name: string;
  readonly node: NodeId | undefined;
  readonly line: LineRecord;
}

/**
 * Returns the texts of the lines, with each random follower replaced by the one that the run chose. Another run has
 * another leader, so node ids would not do. A node gets the name that it had before, or else differs from the named
 * ones. After an election, that holds only for former leaders, because any other node may have won it.
 */
export function withChosenNodes(lines: readonly LineRecord[]): string[] {
  const renamed = new Map<string, string>();
  const bindings: Binding[] = [];
  return lines.flatMap((line, at) => {
    const { action } = line;
    if (action.kind !== 'let') return withNames(action, renamed);
    const node = nodeOf(action.name, lines.slice(at + 1));
    const isRandom = node !== undefined && (action.count === 1 || action.selector === 'minority');
    const known = (isRandom ? bindings : []).filter(
      (other) =>
        other.node !== undefined && (other.line.leader === line.leader || other.node === other.line.leader),
    );
    const same = known.findLast((other) => other.node === node)?.name;
    const name = same ?? freshName(action.name, bindings);
    const avoided = action.except?.split('+').map((word) => renamed.get(word) ?? word);
    renamed.set(action.name, name);
    if (same !== undefined) return [];
    bindings.push({ name, node, line });
    return letText({ ...action, name }, avoided && [...avoided, ...known.map((other) => other.name)]);
  });
}

/** Returns the one node that the name stood for, if a fault of these lines shows it. */
function nodeOf(name: string, later: readonly LineRecord[]): NodeId | undefined {
  for (const { action, begun } of later) {
    if (action.kind === 'let' && action.name === name) break;
    const [fault, ...others] = begun;
    if (
      action.kind === 'inject' &&
      action.fault.target === name &&
      others.length === 0 &&
      fault !== undefined
    )
      return fault.target.includes('+') ? undefined : fault.target;
  }
  return undefined;
}

/** An earlier line may still need the former meaning of a name that is given again. */
function freshName(name: string, bindings: readonly Binding[]): string {
  const isTaken = bindings.some((other) => other.name === name);
  return isTaken ? `${name.slice(0, 24)}-${bindings.length}` : name;
}

/** Removes the names that other names only avoid, and writes `leader` for a name that only the next line uses. */
export function withFewerNames(draft: Draft): Draft {
  const actions = actionsOf(draft);
  const lets = actions.filter((action) => action.kind === 'let');
  const usersOf = (name: string): ScenarioLine[] =>
    actions.filter((action) => nodesOf(action).some((nodes) => nodes.split('+').includes(name)));
  const renamed = new Map<string, string>();
  for (const { name, selector, line } of lets) {
    const users = usersOf(name);
    const next = actions.find((action) => action.line > line && action.kind !== 'let');
    const isAvoidedLater = lets.some(
      (other) => other.line > (next?.line ?? 0) && other.except?.split('+').includes(name) === true,
    );
    const isAvoidedByGroup = lets.some(
      (other) => other.count === undefined && other.selector !== 'minority' && other.except?.includes(name),
    );
    if (lets.filter((other) => other.name === name).length > 1) continue;
    if (
      selector === 'leader' &&
      !isAvoidedLater &&
      users.every((user) => user === next && user.kind === 'inject')
    )
      renamed.set(name, 'leader');
    else if (users.length === 0 && !isAvoidedByGroup)
      renamed.set(name, selector === 'leader' ? name : 'leader');
  }
  const lines = actions.map((action) =>
    action.kind === 'let'
      ? letText(
          action,
          action.except?.split('+').map((word) => renamed.get(word) ?? word),
        )
      : withNames(action, renamed),
  );
  return repaired({ ...draft, lines });
}

function letText({ name, text, isOptional }: LetLine, avoided: readonly string[] | undefined): string {
  const [, selector] = /=\s*(.*?)(?:\s+except\s.*)?$/.exec(text) ?? [];
  const except = avoided === undefined ? '' : ` except ${[...new Set(avoided)].join(' ')}`;
  return `${isOptional ? 'try ' : ''}let ${name} = ${selector}${except}`;
}

/** Replaces the words that stand for nodes, and no key, label or text that is spelled like one. */
function withNames(action: ScenarioLine, renamed: ReadonlyMap<string, string>): string {
  const named = nodesOf(action).flatMap((nodes) => nodes.split('+'));
  let isAmongNodes = !('f' in action);
  return action.text.replaceAll(/"(?:[^"\\]|\\.)*"|(?:(?!->)[^\s=,])+/g, (word) => {
    if (keywords.includes(word)) isAmongNodes = ['at', 'from', 'to'].includes(word);
    return isAmongNodes && word !== action.verb && named.includes(word) ? (renamed.get(word) ?? word) : word;
  });
}
