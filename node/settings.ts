/** Reads and validates the node's settings. No other module parses environment variables. */
import type { NodeId } from './core/ids.ts';
import type { Address } from './transport/transport.ts';

export interface Settings {
  readonly id: NodeId;
  /** The addresses at which this node dials its peers, including nodes that may join the cluster later. */
  readonly peers: ReadonlyMap<NodeId, Address>;
  /** The initial voters. Used only if the data directory is empty. */
  readonly voters: readonly NodeId[];
  readonly listenPeer: Address;
  readonly listenClient: Address;
  readonly dataDirectory: string;
  readonly heartbeatMs: number;
  readonly electionMs: readonly [min: number, max: number];
  /** Number of applied entries between snapshots. */
  readonly snapshotEntries: number;
  /** Whether the leader serves reads under a lease, which assumes bounded clock drift (`core/lease.ts`). */
  readonly leaseReads: boolean;
  /** Whether the node prints its trace on standard output (`runtime/trace.ts`). */
  readonly trace: boolean;
  /** Whether the peer protocol is the JSON RPC protocol of `docs/reference/rpc.md` (`transport/rpc/`). */
  readonly rpc: boolean;
  readonly token: string;
}

/** Lists every invalid environment variable, with the expected and the actual value. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(
      `Missing or invalid environment variables:\n${problems.map((problem) => `  ${problem}`).join('\n')}`,
    );
    this.problems = problems;
  }
}

export type Environment = Readonly<Record<string, string | undefined>>;

const namePattern = /^[A-Za-z0-9._-]{1,64}$/;
const maxMs = 3_600_000;

/** @throws SettingsError listing every variable that is missing or invalid. */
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
    'comma-separated name=host:port for every node, including this one',
    parsePeers,
  );
  const settings = {
    id: read('RAFT_ID', 'a name of 1-64 characters of A-Z a-z 0-9 . _ -', parseName),
    voters: read(
      'RAFT_VOTERS',
      'the comma-separated initial voters, or empty for a node that will be added later',
      parseNames,
    ),
    listenPeer: read('RAFT_LISTEN_PEER', 'host:port to listen on for peers', parseAddress),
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
    problem('RAFT_VOTERS', 'only names from RAFT_PEERS');
  }
  if (heartbeatMs * 2 > electionMsMin) {
    problem('RAFT_ELECTION_MS', `a minimum of at least two heartbeat intervals (${heartbeatMs} ms each)`);
  }
  if (problems.length > 0) throw new SettingsError(problems);
  const peers = new Map([...(nodes ?? [])].filter(([peer]) => peer !== id));
  // The cast is safe: any undefined value was reported as a problem above.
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

/** Parses `host:port`. An IPv6 host must be in brackets. */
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
