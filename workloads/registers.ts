/**
 * The register workload: about 40% reads, with a third of the writes being compare-and-sets, on a few keys
 * that share one log. Each value is written to a key only once, so every read identifies its write. One of
 * the values is the empty string, which must not be confused with an unwritten key.
 */
import { forkSeed, seededRandom, type Random } from './random.ts';
import type { ClientRole, Generator, GeneratorOptions, RegisterRequest } from './workload.ts';

const casShareOfWrites = 1 / 3;
/**
 * The share of compare-and-sets that deliberately expect an older value. A mismatch is checked like a read.
 */
const staleComparisonShare = 0.1;
/** The probability that a write uses the empty string, until that has happened once for the key. */
const emptyShare = 0.05;

export function registersGenerator({ seed, roles, keys }: GeneratorOptions): Generator {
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
      // Every request consumes the same number of random values, so that responses do not shift a client's
      // later requests.
      const reads = random.chance(role.readShare);
      const compares = random.chance(casShareOfWrites);
      const stale = random.chance(staleComparisonShare);
      const empties = random.chance(emptyShare);
      if (reads) return { f: 'read', key };
      const isEmpty = empties && !emptied.has(key);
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

/** Each client's share of reads if there are no read-only clients. */
const readShareAlone = 0.42;
/** One in this many clients waits for the full request timeout. */
const patientEvery = 4;
/**
 * The other clients' share of reads if a third of all clients are read-only. The total is again about 40%.
 */
const readShareBesideReaders = 0.13;

/**
 * Assigns the client roles. One client is pinned to each node, and then one read-only client if there are
 * enough. A client that writes soon blocks at an isolated node, whereas a read-only client keeps reading and
 * finds the stale values of a deposed leader. All other clients follow the leader, which keeps the log
 * growing on the majority side.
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
