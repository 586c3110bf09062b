/** Gives the placeholders of a YAML adapter their values for one node. */
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, usage } from '../../support/lab-error.ts';
import type { LaunchSettings } from '../adapter.ts';
import type { Store, Variable } from './schema.ts';
import { substitute, wordsOf, type Placeholder } from './template.ts';

export interface Scope {
  readonly store: Store;
  readonly id: NodeId;
  readonly settings: LaunchSettings;
  /** Values that are not templates themselves, such as `key`. */
  readonly data?: Readonly<Record<string, string>>;
  /** The values from `keep`: the cluster's by their name, and a node's as `n1.name`. */
  readonly kept?: ReadonlyMap<string, string>;
  /** During a membership change, the members after it. */
  readonly members?: readonly NodeId[];
  /** The node that `{leader.ip}` refers to, if not the one in the settings. */
  readonly leader?: NodeId;
}

/** A placeholder has no value, for example because the response to keep it from has not arrived yet. */
export class NoValueError extends LabError {
  constructor(name: string, id: NodeId) {
    super('usage', `The adapter uses {${name}}, but ${id} has no value for it yet.`);
  }
}

const builtIn = new Map<string, (scope: Scope) => string | number | undefined>([
  ['id', ({ id }) => id],
  ['n', ({ id }) => numberOf(id)],
  ['ip', ({ id, settings }) => settings.ips?.get(id)],
  ['port', ({ id, store }) => portOf(store.port, id)],
  ['count', (scope) => membersOf(scope).length],
  ['data', ({ settings }) => settings.data],
  ['here', ({ store, settings }) => settings.mountedAt ?? store.folder],
  ['heartbeatMs', ({ settings }) => settings.heartbeatMs],
  ['electionMs', ({ settings }) => settings.electionMs[0]],
  ['electionMaxMs', ({ settings }) => settings.electionMs[1]],
  ['snapshotEntries', ({ settings }) => settings.snapshotEntries],
]);

export const builtInNames: readonly string[] = [...builtIn.keys()];

export function nodesOf({ settings }: Scope): NodeId[] {
  return [...settings.names.keys()];
}

/** Leaves out the nodes that wait to be added, which a store must not take for voters. */
function membersOf(scope: Scope): NodeId[] {
  const { settings, members = [...settings.members, settings.id] } = scope;
  return nodesOf(scope).filter((id) => members.includes(id));
}

/**
 * Returns the node that a store's text refers to, with any scheme and port.
 * @param template the node's name in the store, if it is neither `{id}` nor `{ip}`
 */
export function nodeNamed(
  text: string | undefined,
  template: string | undefined,
  scope: Scope,
): NodeId | undefined {
  if (text === undefined) return undefined;
  // Every status and every entry of a list needs this, and most stores use the lab's own names.
  if (template === undefined && scope.settings.names.has(text)) return text;
  const spellings: unknown[] = [text, text.replace(/^\w+:\/\//, '').replace(/:\d+\/?$/, '')];
  const templates = template === undefined ? ['{id}', '{ip}'] : [template];
  return nodesOf(scope).find((id) =>
    templates.some((each) => spellings.includes(fillIfKnown(each, { ...scope, id }))),
  );
}

function numberOf(id: NodeId): number {
  if (/^n[1-9]\d*$/.test(id)) return Number(id.slice(1));
  throw usage(`A YAML adapter needs nodes that are named n1, n2, and so on. Rename ${id} in the plan.`);
}

export function portOf(ports: Store['port'], id: NodeId): number {
  const n = numberOf(id);
  const template = String(Array.isArray(ports) ? ports[n - 1] : ports);
  const text = substitute(template, ({ name, offset = 0 }) => (name === 'n' ? `${n + offset}` : `{${name}}`));
  if (/^[1-9]\d*$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw usage(`expected a port from 1 to 65535 for ${id}, such as 8000 or '{n+8000}', found ${text}`);
}

/** @param escape encodes the scope's `data` and `kept` for its place, such as a URL */
export function fill(template: string, scope: Scope, escape = (text: string): string => text): string {
  return substitute(template, (placeholder) => {
    const { name, offset, isBase64 } = placeholder;
    const value = valueOf(placeholder, scope);
    if (offset !== undefined && !/^-?\d+$/.test(value))
      throw usage(
        `The adapter adds ${offset} to {${name}}, but "${value}" is not a number. Remove the offset.`,
      );
    const text = offset === undefined ? value : String(Number(value) + offset);
    if (isBase64) return escape(Buffer.from(text).toString('base64'));
    return dataOf(name, scope) === undefined ? text : escape(text);
  });
}

/** Returns undefined if a placeholder has no value yet. */
export function fillIfKnown(template: string, scope: Scope): string | undefined {
  try {
    return fill(template, scope);
  } catch (error) {
    if (error instanceof NoValueError) return undefined;
    throw error;
  }
}

function dataOf(name: string, { id, data, kept }: Scope): string | undefined {
  return data?.[name] ?? kept?.get(`${id}.${name}`) ?? kept?.get(name);
}

function valueOf({ node: written, name, literal }: Placeholder, own: Scope): string {
  const node = written === 'leader' ? (own.leader ?? own.settings.leader ?? 'n1') : written;
  if (node !== undefined && !nodesOf(own).includes(node))
    throw usage(`The adapter uses {${node}.${name}}, but the cluster has no ${node}. Set its field "nodes".`);
  const scope = node === undefined ? own : { ...own, id: node };
  const variable = variableOf(name, scope);
  if (variable === undefined) {
    const value = dataOf(name, scope) ?? builtIn.get(name)?.(scope) ?? literal;
    if (value === undefined) throw new NoValueError(name, scope.id);
    return String(value);
  }
  const { template, scopes, separator } = expansionOf(variable, scope);
  return scopes.map((each) => fill(template, each)).join(separator);
}

function variableOf(name: string, { store, settings }: Scope): Variable | undefined {
  if (name !== 'join') return store.vars?.[name];
  if (settings.isFirstStart !== true) return '';
  const { bootstrap = '', join = '' } = store;
  // n1 may be down or removed by the time that a node is added.
  return settings.joins ? join.replaceAll('{n1.', '{leader.') : [bootstrap, join];
}

/** A variable's value is its template, filled in once for each scope. */
interface Expansion {
  readonly template: string;
  readonly scopes: readonly Scope[];
  readonly separator: string;
}

function expansionOf(variable: Variable, scope: Scope): Expansion {
  const n = numberOf(scope.id);
  if (typeof variable === 'string') return { template: variable, scopes: [scope], separator: ' ' };
  if (Array.isArray(variable)) return expansionOf(variable.slice(0, n).at(-1) ?? '', scope);
  const { all, others, earlier, separator = ',', spares, initial = '', added = '' } = variable;
  const template = all ?? others ?? earlier;
  if (template === undefined) return expansionOf(scope.settings.joins ? added : initial, scope);
  const scopes = (spares === true ? nodesOf(scope) : membersOf(scope))
    .filter((id) => all !== undefined || (others === undefined ? numberOf(id) < n : id !== scope.id))
    .map((id) => ({ ...scope, id }));
  return { template, scopes, separator };
}

/** Only templates are split into words, so a value with spaces or quotes stays within its argument. */
export function fillArguments(command: string, scope: Scope): string[] {
  return wordsOf(command).flatMap(({ text, isQuoted }) => {
    const name = isQuoted ? undefined : /^\{(\w+)\}$/.exec(text)?.[1];
    const variable = name === undefined ? undefined : variableOf(name, scope);
    const expansion = variable === undefined ? undefined : expansionOf(variable, scope);
    return expansion?.separator === ' '
      ? expansion.scopes.flatMap((each) => fillArguments(expansion.template, each))
      : [fill(text, scope)];
  });
}
