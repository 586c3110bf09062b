/**
 * The register workload, on a few keys that share one Raft log. About 40% of the requests are reads, and a
 * third of the rest are compare-and-sets. Each value is written to a key only once, so every read identifies
 * its write. One of the values is the empty string, which a node must not confuse with an unwritten key.
 */
import { forkSeed, seededRandom, type Random } from '../random.ts';
import type { ClientRole, Generator, GeneratorOptions, RegisterRequest } from '../workload.ts';

const casShareOfWrites = 1 / 3;
/**
 * The fraction of compare-and-sets that deliberately expect an outdated value. When such a request does not
 * swap, its response is checked like a read.
 */
const staleComparisonShare = 0.1;
/** The probability that a write uses the empty string as its value. This happens at most once per key. */
const emptyShare = 0.05;

export function registersGenerator({ seed, roles, keys, writesEmpty = true }: GeneratorOptions): Generator {
  const names = registerKeys(keys);
  const streams: Random[] = roles.map((_, client) => seededRandom(forkSeed(seed, `client-${client}`)));
  const written = roles.map(() => 0);
  const latest = new Map<string, string | null>();
  const previous = new Map<string, string | null>();
  const emptied = new Set<string>();

  const uniqueValue = (client: number): string => {
    const count = (written[client] ?? 0) + 1;
    written[client] = count;
    return `c${client}-${count}`;
  };

  return {
    next(client): RegisterRequest {
      const random = streams[client];
      const role = roles[client];
      if (random === undefined || role === undefined)
        throw new RangeError(`client ${client} is not one of the ${roles.length} of this workload`);
      const key = random.pick(names);
      // Make all random choices up front, even those that go unused. Every request then consumes the same
      // number of random values, so a client's later requests do not depend on the responses.
      const reads = random.chance(role.readShare);
      const compares = random.chance(casShareOfWrites);
      const stale = random.chance(staleComparisonShare);
      const empties = random.chance(emptyShare);
      if (reads) return { f: 'read', key };
      const isEmpty = writesEmpty && empties && !emptied.has(key);
      if (isEmpty) emptied.add(key);
      const value = isEmpty ? '' : uniqueValue(client);
      if (!compares) return { f: 'write', key, value };
      const from = (stale ? previous : latest).get(key) ?? null;
      return { f: 'cas', key, from, to: value };
    },
    saw(key, value) {
      const latestValue = latest.get(key) ?? null;
      if (latestValue === value) return;
      previous.set(key, latestValue);
      latest.set(key, value);
    },
  };
}

/** Returns the keys of a run: `x0`, `x1` and so on. */
export function registerKeys(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `x${i}`);
}

/** The fraction of each client's requests that are reads, if there are no read-only clients. */
const readShareAlone = 0.42;
/** One in this many clients waits for the full request timeout. The others give up earlier. */
const patientEvery = 4;
/**
 * The fraction of a writing client's requests that are reads, if the run also has read-only clients. If a
 * third of all clients are read-only, reads then make up about 40% of all requests.
 */
const readShareBesideReaders = 0.13;

/**
 * Assigns the client roles. One client is pinned to each node. If there are enough clients, each node also
 * gets a read-only client. All other clients follow the leader, which keeps the log growing on the majority
 * side of a partition.
 *
 * Read-only clients matter when a node is partitioned away. A client that writes soon blocks at that node. A
 * read-only client keeps reading, and can catch a deposed leader serving stale values.
 */
export function clientRoles(clients: number, nodes: readonly string[]): ClientRole[] {
  const readers = clients >= 2 * nodes.length;
  const readShare = readers ? readShareBesideReaders : readShareAlone;
  return Array.from({ length: clients }, (_, client): ClientRole => {
    const node = nodes[client % nodes.length];
    const isPatient = client % patientEvery === 0;
    const isLoyal = client % 2 === 0;
    if (node === undefined || client >= 2 * nodes.length || (client >= nodes.length && !readers)) {
      return { route: { kind: 'leader', isLoyal }, readShare, isPatient };
    }
    return { route: { kind: 'pinned', node }, readShare: client < nodes.length ? readShare : 1, isPatient };
  });
}
