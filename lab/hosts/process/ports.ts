import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import { ephemeralPorts, type EphemeralPorts } from '../../os/proc.ts';

/**
 * Ports are locked in aligned blocks of this size. If the port ranges of two test runs overlap, they share at
 * least one block, and only one run can lock that block.
 */
const blockPorts = 64;
const lowestPort = 10_240;
const highestPort = 65_535;
const blocksTriedMax = 1000;

/** The source address of all loopback connections. */
const usualHost = '127.0.0.1';
/**
 * The fallback address. Outgoing connections never use this address as their source, so they cannot occupy
 * its ports, not even those in the ephemeral range. Only Linux has it.
 */
const otherHost = '127.0.0.2';

/** A range of consecutive loopback ports. No other test run uses them until this object is disposed of. */
export interface PortRange extends Disposable {
  readonly host: string;
  readonly first: number;
  readonly count: number;
}

/**
 * Reserves `count` consecutive ports outside the kernel's ephemeral port range. If all ports are ephemeral,
 * reserves ports on 127.0.0.2 instead. Rejects with `LabError('port')`, which names the busy port if
 * `firstPort` was given.
 *
 * Ephemeral ports are unsafe, because the kernel can give a dead node's port to an outgoing connection. The
 * node then cannot restart. A socket that dials the dead node can even connect to itself.
 * @param random returns a number in [0, 1), so that concurrent runs start their search at different ports
 */
export async function reservePorts(
  count: number,
  firstPort?: number,
  random = Math.random,
  outgoing = ephemeralPorts(),
): Promise<PortRange> {
  if (firstPort !== undefined) return reserveFrom(firstPort, count, outgoing);
  const nonEphemeral = candidateRanges(count, outgoing);
  const host = nonEphemeral.length > 0 ? usualHost : otherHost;
  const candidates = nonEphemeral.length > 0 ? nonEphemeral : candidateRanges(count, noEphemeralPorts);
  const offset = Math.floor(random() * candidates.length);
  const inTurn = [...candidates.slice(offset), ...candidates.slice(0, offset)];
  for (const first of inTurn.slice(0, blocksTriedMax)) {
    const range = await tryReserve(host, first, count);
    if ('first' in range) return range;
  }
  throw new LabError(
    'port',
    `no ${count} consecutive free ports were found at ${host}; stop other runs, or specify the first port to use`,
  );
}

const noEphemeralPorts: EphemeralPorts = { range: [0, 0], reserved: [] };

async function reserveFrom(first: number, count: number, outgoing: EphemeralPorts): Promise<PortRange> {
  if (first < 1024 || first + count - 1 > highestPort) {
    throw new LabError(
      'port',
      `${count} ports from ${first} on are not usable: they must lie in 1024-${highestPort}; choose another first port`,
    );
  }
  const host = hasLinuxFacilities() && isEphemeral(first, count, outgoing) ? otherHost : usualHost;
  const range = await tryReserve(host, first, count);
  if ('first' in range) return range;
  throw new LabError('port', `${range.problem}; choose another first port, or omit it to let the lab choose`);
}

/** Returns the first port of each range to try. */
function candidateRanges(count: number, outgoing: EphemeralPorts): number[] {
  const firsts: number[] = [];
  for (let first = lowestPort; first + count - 1 <= highestPort; first += blockPorts) {
    if (!isEphemeral(first, count, outgoing)) firsts.push(first);
  }
  const below = firsts.filter((first) => first < outgoing.range[0]);
  return below.length > 0 ? below : firsts;
}

/**
 * Whether the kernel may use any port of a range for an outgoing connection. The range has `count` ports and
 * starts at `first`.
 */
function isEphemeral(first: number, count: number, { range, reserved }: EphemeralPorts): boolean {
  const last = first + count - 1;
  if (first > range[1] || last < range[0]) return false;
  return !reserved.some(([from, to]) => from <= Math.max(first, range[0]) && Math.min(last, range[1]) <= to);
}

async function tryReserve(
  host: string,
  first: number,
  count: number,
): Promise<PortRange | { readonly problem: string }> {
  using locks = new DisposableStack();
  const lastBlock = Math.floor((first + count - 1) / blockPorts);
  for (let block = Math.floor(first / blockPorts); block <= lastBlock; block++) {
    const lock = await lockBlock(block * blockPorts);
    if (lock === undefined)
      return { problem: `ports ${block * blockPorts}-${(block + 1) * blockPorts - 1} belong to another run` };
    locks.use(lock);
  }
  const ports = Array.from({ length: count }, (_, index) => first + index);
  const problems = await Promise.all(ports.map((port) => whyNotFree(host, port)));
  const problem = problems.find((reason) => reason !== undefined);
  if (problem !== undefined) return { problem };
  const reserved = locks.move();
  return { host, first, count, [Symbol.dispose]: () => reserved.dispose() };
}

/**
 * Locks a block of TCP ports by binding the UDP port with the number of its first one. The kernel releases that
 * even if the lab is killed. Resolves with undefined if the port is taken.
 */
async function lockBlock(first: number): Promise<Disposable | undefined> {
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind({ address: usualHost, port: first, exclusive: true }), 'listening');
    return { [Symbol.dispose]: () => void socket.close() };
  } catch (cause) {
    socket.close();
    if ((cause as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined;
    throw new LabError('environment', `cannot lock port ${first}: ${messageOf(cause)}`, { cause });
  }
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
