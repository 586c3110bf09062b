/** The action that gives nodes a name. */
import { keywords, LineError, type Line, type Nodes } from '../line.ts';
import { isNumberedNode, votersMax } from '../node-ids.ts';
import { clusterStates, nodeEvents } from './waits.ts';

/** The words for nodes that every scenario knows. They are resolved again on each line. */
export const roleNames = ['leader', 'followers', 'all'] as const;

/** What `let` can name. */
export const selectors = [
  'leader',
  'followers',
  'minority',
  'voters',
  'spare',
  'sender',
  'receiver',
] as const;

/** Reads a name for nodes or for a fault. */
export function newName(line: Line): string {
  const [name] = line.match(/^[A-Za-z][\w-]{0,31}$/, 'a name of letters, digits and hyphens');
  const reserved: readonly string[] = [
    ...keywords,
    ...roleNames,
    ...selectors,
    ...clusterStates,
    ...nodeEvents,
    'traffic',
  ];
  if (reserved.includes(name) || isNumberedNode(name))
    throw new LineError(`${name} already has a meaning; choose another name`);
  return name;
}

export interface LetAction {
  kind: 'let';
  name: string;
  selector: (typeof selectors)[number];
  count?: number;
  except?: Nodes;
}

function bind(line: Line): LetAction {
  const name = newName(line);
  line.oneOf(['=']);
  const count = line.startsWithNumber ? line.count(votersMax) : undefined;
  const word = line.oneOf(count === undefined ? ['follower', ...selectors] : ['follower', 'followers']);
  return {
    kind: 'let',
    name,
    selector: word === 'follower' ? 'followers' : word,
    ...((word === 'follower' || count !== undefined) && { count: count ?? 1 }),
    ...(line.has('except') && { except: line.nodes() }),
  };
}

export const namingVerbs = { let: bind };
