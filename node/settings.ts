/** The node's settings, read from the environment and validated. No other file reads the environment. */
import type { NodeId } from './core/ids.ts';
import type { Address } from './transport/transport.ts';

export interface Settings {
  readonly id: NodeId;
  /** The addresses at which this node dials each other node that may ever join. */
  readonly peers: ReadonlyMap<NodeId, Address>;
  /** The first configuration; used only on an empty disk. */
  readonly voters: readonly NodeId[];
  readonly listenPeer: Address;
  readonly listenClient: Address;
  readonly dataDirectory: string;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  /** Applied entries after which the log is compacted. */
  readonly snapshotEntries: number;
  /** Whether the leader answers reads by a lease, which assumes something of clocks (`core/lease.ts`). */
  readonly leaseReads: boolean;
  /** Whether the node prints its trace on standard output (`runtime/trace.ts`). */
  readonly trace: boolean;
  /** Whether the node talks to its peers in the calls of `docs/rpc.md` (`transport/rpc/`). */
  readonly rpc: boolean;
  readonly token: string;
}

/** Every variable that is wrong, with the expected and the actual value. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(
      `The environment does not describe a node:\n${problems.map((problem) => `  ${problem}`).join('\n')}`,
    );
    this.problems = problems;
  }
}

export type Environment = Readonly<Record<string, string | undefined>>;

const namePattern = /^[A-Za-z0-9._-]{1,64}$/;
const maxMs = 3_600_000;

/** @throws SettingsError naming every variable that is missing or wrong. */
export function readSettings(environment: Environment): Settings {
  const problems: string[] = [];
  const problem = (variable: string, expected: string): void => {
    const value = environment[variable];
    problems.push(`${variable}: expected ${expected}, saw ${value === undefined ? 'nothing' : `"${value}"`}`);
  };
  const read = <T>(
    variable: string,
    expected: string,
    parse: (text: string) => T | undefined,
    fallback?: string,
  ): T | undefined => {
    const text = environment[variable] ?? fallback;
    const value = text === undefined ? undefined : parse(text);
    if (value === undefined) problem(variable, expected);
    return value;
  };
  const nodes = read(
    'RAFT_PEERS',
    'name=host:port for every node, itself included, joined by commas',
    parsePeers,
  );
  const settings = {
    id: read('RAFT_ID', 'a name of 1-64 characters of A-Z a-z 0-9 . _ -', parseName),
    voters: read(
      'RAFT_VOTERS',
      'the first voters, joined by commas, or empty for a node that waits to be added',
      parseNames,
    ),
    listenPeer: read('RAFT_LISTEN_PEER', 'host:port to hear peers on', parseAddress),
    listenClient: read('RAFT_LISTEN_CLIENT', 'host:port to serve HTTP on', parseAddress),
    dataDirectory: read('RAFT_DATA', 'an existing, writable directory', parseText),
    heartbeatMs: read('RAFT_HEARTBEAT_MS', 'milliseconds', parseCount, '50'),
    electionMs: read('RAFT_ELECTION_MS', 'a range of milliseconds such as 150-300', parseRange, '150-300'),
    snapshotEntries: read('RAFT_SNAPSHOT_ENTRIES', 'a number of entries', parseCount, '10000'),
    leaseReads: read('RAFT_LEASE_READS', 'on or off', parseSwitch, 'off'),
    trace: read('RAFT_TRACE', 'on or off', parseSwitch, 'off'),
    rpc: read('RAFT_RPC', 'on or off', parseSwitch, 'off'),
    token: read('RAFT_CLUSTER_TOKEN', "the cluster's shared secret", parseText),
  };
  const { id, voters, heartbeatMs = 0, electionMs: [electionMsMin] = [Infinity] } = settings;
  if (id !== undefined && nodes?.has(id) === false) {
    problem('RAFT_PEERS', `an address for ${id}, which is RAFT_ID`);
  }
  if (voters?.some((voter) => nodes?.has(voter) === false)) {
    problem('RAFT_VOTERS', 'only names that RAFT_PEERS has');
  }
  if (heartbeatMs * 2 > electionMsMin) {
    problem('RAFT_ELECTION_MS', `at least two heartbeats (of ${heartbeatMs} ms) in the shortest time-out`);
  }
  if (problems.length > 0) throw new SettingsError(problems);
  const peers = new Map([...(nodes ?? [])].filter(([peer]) => peer !== id));
  // Every value is there, since each that is missing is a problem.
  return { ...settings, peers } as Settings;
}

function parseText(text: string): string | undefined {
  return text || undefined;
}

function parseName(text: string): string | undefined {
  return namePattern.test(text) ? text : undefined;
}

function parseNames(text: string): readonly string[] | undefined {
  if (text === '') return [];
  const names = text.split(',');
  return names.every((name) => namePattern.test(name)) && new Set(names).size === names.length
    ? names
    : undefined;
}

function parsePeers(text: string): ReadonlyMap<NodeId, Address> | undefined {
  const peers = new Map<NodeId, Address>();
  for (const item of text.split(',')) {
    const [, name = '', rest = ''] = /^(.*?)=(.*)$/s.exec(item) ?? [];
    const address = parseAddress(rest);
    if (!namePattern.test(name) || address === undefined || peers.has(name)) return undefined;
    peers.set(name, address);
  }
  return peers;
}

/** `host:port`; an IPv6 host stands in brackets. */
function parseAddress(text: string): Address | undefined {
  const [, host = '', rest = ''] = /^(.*):(.*)$/s.exec(text) ?? [];
  const port = parseCount(rest);
  const bare = /^\[.+\]$/.test(host) ? host.slice(1, -1) : host;
  if (bare === '' || port === undefined || port > 65_535) return undefined;
  return { host: bare, port };
}

function parseCount(text: string): number | undefined {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  return value > 0 ? value : undefined;
}

function parseSwitch(text: string): boolean | undefined {
  return text === 'on' ? true : text === 'off' ? false : undefined;
}

function parseRange(text: string): readonly [number, number] | undefined {
  const [min, max, ...more] = text.split('-').map(parseCount);
  if (min === undefined || max === undefined || more.length > 0) return undefined;
  return min <= max && max <= maxMs ? [min, max] : undefined;
}
