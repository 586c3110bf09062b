/** A parsed scenario (docs/reference/scenario-files.md). Only its text is ever stored. */
import type { eventNames } from './event-names.ts';
import { targetsOf, type Fault } from './fault.ts';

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

/** What a status shows about a node. */
export const nodeStates = ['leads', 'has-uncommitted', 'has-snapshot', 'catches-up'] as const;
export const clusterStates = ['leader', 'no-leader', 'changing', 'done', 'responses'] as const;

/** Until when `run` can run a node's clock. */
export const goals = ['campaigns', 'commits', 'catches-up'] as const;

/** Where a goroutine can stall: before `Lock`, after `Unlock`, before `Call`, before a send, and at its start. */
export const stallPoints = ['lock', 'unlock', 'call', 'send', 'go'] as const;

/** A `bad-put` names a version that its key never has. */
export const clerkMethods = ['get', 'put', 'append', 'bad-put'] as const;
export interface ClerkOperation {
  readonly f: (typeof clerkMethods)[number];
  readonly key: string;
}

/** The settings of nodes with separate clocks, if they take their timeouts from the lab. */
export const clockedTimes = { heartbeatMs: 50, electionMs: [300, 600] as [number, number] };

/** Names, roles or node ids, joined by `+` like the target of a fault. */
export type Nodes = string;

/** What happens to the messages of a line instead of their delivery. */
export interface Interference {
  readonly how: 'hold' | 'drop';
  readonly what: 'requests' | 'responses';
}

interface Operation {
  f: 'read' | 'write';
  at: Nodes;
  key?: string;
  value?: string;
}

/** The node's clock runs, and it can reach only its peers. */
interface OnClock {
  node: Nodes;
  peers?: Nodes;
}

/** The fields of each kind of action. */
interface ActionFields {
  let: { name: string; selector: (typeof selectors)[number]; count?: number; except?: Nodes };
  /** Begins a fault, or sends an administrative request. */
  inject: { fault: Fault; label?: string };
  /** Without nodes or labels, these end all faults of their kind. */
  heal: { nodes?: Nodes };
  resume: { nodes?: Nodes };
  restart: { nodes?: Nodes };
  end: { labels?: readonly string[] };
  'start-clients': { nodes?: Nodes };
  /** Makes the node the leader. Without `peers`, any node may vote for it. */
  elect: OnClock;
  sleep: { ms: number };
  wait: {
    until:
      | (typeof eventNames | typeof nodeStates | typeof clusterStates)[number]
      | 'prints'
      | 'traffic'
      | 'progress';
    nodes?: Nodes;
    /** The receivers of traffic. `nodes` are its senders. */
    to?: Nodes;
    /** Without it, `prints` waits for a new kind of line. */
    pattern?: string;
    bytes?: number;
    chunks?: number;
    withinMs?: number;
  };
  /** Repeats an operation until it succeeds. */
  perform: Operation & { withinMs?: number };
  /** Sends operations once, and does not wait for their responses. */
  send: Operation & { count: number; bytes?: number };
  'read-back': object;
  converge: object;
  /** Ends all faults in a quiet phase. */
  quiet: { target: 'majority' | 'all'; stableMs: number };
  'run-until': OnClock & { goal: (typeof goals)[number] };
  'run-for': OnClock & { ms: number };
  'run-round-trips': OnClock & { roundTrips: number; interference?: Interference };
  release: object;
  /** `ordinal` selects one of the places of this kind, in the order in which the next line reaches them. */
  stall: { nodes: Nodes; point: (typeof stallPoints)[number] | 'applyCh'; ordinal?: number };
  /** A clerk reaches a node. Without an operation, or if its last one has not returned, it retries that one. */
  call: { clerk: number; node: Nodes; operation?: ClerkOperation; interference?: Interference };
}

export type ActionOf<Kind extends keyof ActionFields> = {
  [Each in Kind]: Readonly<{ kind: Each } & ActionFields[Each]>;
}[Kind];

export type Action = ActionOf<keyof ActionFields>;

/** An action, and how it was written. */
export type ScenarioLine = Action & {
  /** Counts from 1. */
  readonly line: number;
  /** The line without its comment. */
  readonly text: string;
  /** Set by `try`: the action need not succeed, so nothing waits for the response to its request. */
  readonly isOptional: boolean;
};

export interface Settings {
  readonly clocks: 'shared' | 'separate';
  /** The initial number of voters. */
  readonly nodes: number;
  /** The operations per second of the random clients. */
  readonly rate?: number | undefined;
  readonly seed?: number | undefined;
  /** Each node takes a snapshot whenever it has applied this many entries. */
  readonly compactEvery?: number | undefined;
  /** Set if the nodes are a key-value service: how many of its clerks the lines can name. */
  readonly clerks?: number | undefined;
  /** On how many real clusters the scenario runs. */
  readonly copies?: number | undefined;
}

export interface Scenario extends Settings {
  readonly text: string;
  readonly actions: readonly ScenarioLine[];
  /** How many nodes the lines need besides the initial voters. */
  readonly spares: number;
  /** Whether a line may change several voters at once. */
  readonly changesJointly: boolean;
  /** Whether a line may restart or resume only some of the nodes that one name stood for. */
  readonly endsFaultsPartly: boolean;
}

/** Returns each list of nodes that the action acts on. */
export function nodesOf(action: Action): Nodes[] {
  if (action.kind === 'inject') return targetsOf(action.fault).map(([, target]) => target);
  if (action.kind === 'wait') return [action.nodes ?? [], action.to ?? []].flat();
  if (action.kind === 'call') return [action.node];
  if ('at' in action) return [action.at];
  if ('node' in action) return [action.node, action.peers ?? []].flat();
  return 'nodes' in action ? [action.nodes] : [];
}

export function dependsOnLeader(nodes: Nodes): boolean {
  return nodes.split('+').some((word) => word === 'leader' || word === 'followers');
}
