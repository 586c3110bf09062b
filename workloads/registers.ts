/**
 * The register workload: about 40 % reads, a third of the writes compare-and-set, over a few keys that share
 * the log. Every value is written once to a key, so that a value that is read names the one write it came
 * from. One of them is the empty string, which is not the same as nothing.
 */
import { forkSeed, seededRandom, type Random } from './random.ts';
import type { ClientRole, Generator, GeneratorOptions, RegisterRequest } from './workload.ts';

const casShareOfWrites = 1 / 3;
/** Compare-and-sets that expect an older value on purpose: a comparison that fails is checked like a read. */
const staleComparisonShare = 0.1;
/** The empty string is written to a key with this probability, until it was. */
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
      // Every request takes the same number of draws, so that the answers do not shift a client's later
      // requests.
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

/** `x0`, `x1`, …: the keys of a run. */
export function registerKeys(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `x${i}`);
}

/** The share of reads if no client only reads; about two of five. */
const readShareAlone = 0.42;
/** One client in this many is patient. */
const patientEvery = 4;
/** The same if a third of all clients only read: together about two of five again. */
const readShareBesideReaders = 0.13;

/**
 * The first clients are pinned to the nodes in turn. The next ones are pinned too, and only read: a client
 * that also writes is soon stuck with a write at a node that is cut off, while a reader goes on asking and
 * finds the old values that a deposed leader still answers. All others follow the leader and keep the log
 * growing on the side that works.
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
