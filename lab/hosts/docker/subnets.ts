/**
 * Finds small IPv4 subnets for a run's networks. They overlap neither the container engine's other networks
 * nor the host's routes.
 */

/** A range of IPv4 addresses. `first` and `last` are inclusive, and are unsigned 32-bit numbers. */
export interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** A /29 subnet and the addresses in it. On a node's network, the gateway address is unused. */
export interface Subnet {
  readonly cidr: string;
  readonly gateway: string;
  readonly proxy: string;
  readonly node: string;
}

/**
 * The address pools, in order of preference. The first three are private blocks that home and office networks
 * rarely use. The last is reserved for benchmarks (RFC 2544). There are several because one may be taken, for
 * example by a VPN that routes all of 10/8.
 */
const pools = ['10.213.0.0/16', '172.29.0.0/16', '192.168.213.0/24', '198.18.0.0/16'] as const;
const subnetSize = 8;

/**
 * Yields the free subnets, pool by pool. Each pool is searched from an offset chosen by `random` (in [0, 1)),
 * so that concurrent runs rarely collide. The caller may add to `taken` during the iteration.
 */
export function* freeSubnets(taken: readonly AddressRange[], random: () => number): Generator<Subnet> {
  for (const pool of pools) {
    const { first, last } = parseCidr(pool);
    const slots = (last - first + 1) / subnetSize;
    const start = Math.floor(random() * slots);
    for (let step = 0; step < slots; step++) {
      const address = first + ((start + step) % slots) * subnetSize;
      const range = { first: address, last: address + subnetSize - 1 };
      if (!taken.some((other) => overlap(range, other))) yield subnetAt(address);
    }
  }
}

/** The addresses of an IPv4 network such as `10.1.0.0/16`. */
export function parseCidr(cidr: string): AddressRange {
  const [address = '', length = '32'] = cidr.split('/');
  const size = 2 ** (32 - Number(length));
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = number - (number % size);
  return { first, last: first + size - 1 };
}

/** An address range, and the network interface that Linux routes it through. */
export interface Route extends AddressRange {
  readonly interface: string;
}

/** Parses the text of `/proc/net/route` and returns all routes except the default route. */
export function parseRoutes(table: string): Route[] {
  const routes: Route[] = [];
  for (const line of table.split('\n').slice(1)) {
    const columns = line.trim().split(/\s+/);
    const [name, destination, mask] = [columns[0], columns[1], columns[7]];
    if (name === undefined || destination === undefined || mask === undefined) continue;
    const size = 2 ** 32 - littleEndian(mask);
    if (size === 2 ** 32) continue;
    const first = littleEndian(destination);
    routes.push({ interface: name, first, last: first + size - 1 });
  }
  return routes;
}

function overlap(one: AddressRange, other: AddressRange): boolean {
  return one.first <= other.last && other.first <= one.last;
}

function subnetAt(address: number): Subnet {
  return {
    cidr: `${formatAddress(address)}/29`,
    gateway: formatAddress(address + 1),
    proxy: formatAddress(address + 2),
    node: formatAddress(address + 3),
  };
}

function formatAddress(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
}

/** `/proc/net/route` prints addresses in the machine's byte order. */
function littleEndian(hexadecimal: string): number {
  return Buffer.from(hexadecimal, 'hex').readUInt32LE();
}
