/** Gives the placeholders of a YAML adapter their values for one node. */
import type { NodeId } from '../../formats/history/history.ts';
import { usage } from '../../support/lab-error.ts';
import type { LaunchSettings } from '../adapter.ts';
import type { Store, Variable } from './schema.ts';
import { substitute, wordsOf, type Placeholder } from './template.ts';

export interface Scope {
  readonly store: Store;
  readonly id: NodeId;
  readonly settings: LaunchSettings;
  /** Values that are not templates themselves, such as `key`. */
  readonly data?: Readonly<Record<string, string>>;
}

const builtIn = new Map<string, (scope: Scope) => string | number | undefined>([
  ['id', ({ id }) => id],
  ['n', ({ id }) => numberOf(id)],
  ['ip', ({ id, settings }) => settings.ips?.get(id)],
  ['port', ({ id, store }) => portOf(store.port, id)],
  ['count', (scope) => nodesOf(scope).length],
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

/** @param escape encodes the scope's `data` for its place, such as a URL */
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
    return scope.data?.[name] === undefined ? text : escape(text);
  });
}

function valueOf({ node, name }: Placeholder, own: Scope): string {
  if (node !== undefined && !nodesOf(own).includes(node))
    throw usage(`The adapter uses {${node}.${name}}, but the cluster has no ${node}. Set its field "nodes".`);
  const scope = node === undefined ? own : { ...own, id: node };
  const variable = variableOf(name, scope);
  if (variable === undefined) {
    const value = scope.data?.[name] ?? builtIn.get(name)?.(scope);
    if (value === undefined)
      throw usage(`The adapter uses {${name}}, but ${scope.id} has none in this cluster.`);
    return String(value);
  }
  const { template, scopes, separator } = expansionOf(variable, scope);
  return scopes.map((each) => fill(template, each)).join(separator);
}

function variableOf(name: string, { store, settings }: Scope): Variable | undefined {
  if (name !== 'join') return store.vars?.[name];
  return settings.isFirstStart === true ? [store.bootstrap ?? '', store.join ?? ''] : '';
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
  const { all, others, earlier, separator = ',' } = variable;
  const scopes = nodesOf(scope)
    .filter((id) => all !== undefined || (others === undefined ? numberOf(id) < n : id !== scope.id))
    .map((id) => ({ ...scope, id }));
  return { template: all ?? others ?? earlier ?? '', scopes, separator };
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
