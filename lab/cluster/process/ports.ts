import { once } from 'node:events';
import { createServer } from 'node:net';
import { LabError } from '../../support/lab-error.ts';
import { lockName } from '../../support/lock-name.ts';
import { outgoingPorts, type OutgoingPorts } from './proc.ts';

/** Ports are locked in blocks of this many, so that runs with different needs notice each other. */
const blockPorts = 64;
const lowestPort = 10_240;
const highestPort = 65_535;
const blocksTriedMax = 1000;

/** All connections within loopback begin at this address. */
const usualHost = '127.0.0.1';
/** So at this address their ports are free. */
const otherHost = '127.0.0.2';

/** Consecutive ports on loopback that no other run takes as long as this is not disposed of. */
export interface PortRange extends Disposable {
  readonly host: string;
  readonly first: number;
  readonly count: number;
}

/**
 * Reserves `count` consecutive ports that the system gives to no outgoing connection, since a dial to a dead port of
 * that range can connect to itself, and a node that starts again may find its port taken. If the system gives them
 * all away, they lie at another address. Rejects with a `LabError('port')`, which names the port in use when
 * `firstPort` was asked for.
 * @param random gives a number from 0 up to 1; it spreads concurrent runs.
 */
export async function reservePorts(
  count: number,
  firstPort?: number,
  random = Math.random,
  outgoing = outgoingPorts(),
): Promise<PortRange> {
  if (firstPort !== undefined) return reserveFrom(firstPort, count, outgoing);
  const beside = candidateRanges(count, outgoing);
  const host = beside.length > 0 ? usualHost : otherHost;
  const candidates = beside.length > 0 ? beside : candidateRanges(count, noneGivenOut);
  const offset = Math.floor(random() * candidates.length);
  const inTurn = [...candidates.slice(offset), ...candidates.slice(0, offset)];
  for (const first of inTurn.slice(0, blocksTriedMax)) {
    const range = await tryReserve(host, first, count);
    if ('first' in range) return range;
  }
  throw new LabError(
    'port',
    `no ${count} consecutive free ports were found at ${host}; end other runs, or name the first port to use`,
  );
}

const noneGivenOut: OutgoingPorts = { range: [0, 0], kept: [] };

async function reserveFrom(first: number, count: number, outgoing: OutgoingPorts): Promise<PortRange> {
  if (first < 1024 || first + count - 1 > highestPort) {
    throw new LabError(
      'port',
      `${count} ports from ${first} on are not usable: they must lie in 1024-${highestPort}; choose another first port`,
    );
  }
  const host = isGivenOut(first, count, outgoing) ? otherHost : usualHost;
  const range = await tryReserve(host, first, count);
  if ('first' in range) return range;
  throw new LabError('port', `${range.problem}; choose another first port, or none to let the lab find one`);
}

/** The beginnings of ranges to try. */
function candidateRanges(count: number, outgoing: OutgoingPorts): number[] {
  const firsts: number[] = [];
  for (let first = lowestPort; first + count - 1 <= highestPort; first += blockPorts) {
    if (!isGivenOut(first, count, outgoing)) firsts.push(first);
  }
  const below = firsts.filter((first) => first < outgoing.range[0]);
  return below.length > 0 ? below : firsts;
}

/** Whether an outgoing connection may get one of these ports. */
function isGivenOut(first: number, count: number, { range, kept }: OutgoingPorts): boolean {
  const last = first + count - 1;
  if (first > range[1] || last < range[0]) return false;
  return !kept.some(([from, to]) => from <= Math.max(first, range[0]) && Math.min(last, range[1]) <= to);
}

async function tryReserve(
  host: string,
  first: number,
  count: number,
): Promise<PortRange | { readonly problem: string }> {
  using locks = new DisposableStack();
  const lastBlock = Math.floor((first + count - 1) / blockPorts);
  for (let block = Math.floor(first / blockPorts); block <= lastBlock; block++) {
    const lock = await lockName(`ports-${block * blockPorts}`);
    if (lock === undefined)
      return { problem: `ports ${block * blockPorts}-${(block + 1) * blockPorts - 1} belong to another run` };
    locks.use(lock);
  }
  const ports = Array.from({ length: count }, (_, index) => first + index);
  const problems = await Promise.all(ports.map((port) => whyNotFree(host, port)));
  const problem = problems.find((one) => one !== undefined);
  if (problem !== undefined) return { problem };
  const kept = locks.move();
  return { host, first, count, [Symbol.dispose]: () => kept.dispose() };
}

async function whyNotFree(host: string, port: number): Promise<string | undefined> {
  try {
    const server = createServer().listen({ host, port, exclusive: true });
    await once(server, 'listening');
    await server[Symbol.asyncDispose]();
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'EADDRINUSE' ? `port ${port} is in use` : `port ${port} cannot be used: ${message}`;
  }
}
