/** Reads the listening sockets of a network namespace from Linux's /proc/PID/net. */
import { closeSync, openSync, readSync } from 'node:fs';
import { readProc } from '../os/proc.ts';

export interface Listener {
  readonly protocol: 'tcp' | 'udp';
  /** An IPv4 address, or `0.0.0.0` for all addresses. Any other IPv6 address is `ipv6`. */
  readonly host: string;
  readonly port: number;
  readonly inode: string;
}

/** A socket without a remote end, in the state LISTEN (0A), or CLOSE (07) for UDP. */
const listenerLine = /^ *\d+: (\w+):(\w{4}) 0+:0000 (0A|07)(?: +\S+){5} +(\d+) /gm;

/** @param tables the text of any of the files tcp, tcp6, udp and udp6 */
export function listenersIn(tables: string): Listener[] {
  return [...tables.matchAll(listenerLine)].map(([, host = '', port = '', state, inode = '']) => ({
    protocol: state === '0A' ? 'tcp' : 'udp',
    host: hostOf(host),
    port: Number.parseInt(port, 16),
    inode,
  }));
}

/** Returns the TCP listeners in the namespace of a process, or none if the process is gone. */
export function readListeners(pid: number): Listener[] {
  return new ListenerReader(pid).read(['tcp']);
}

/** The number of sockets stays the same if one closes while a listener opens, so a table is not skipped forever. */
const skipsMax = 7;

/**
 * Reads the listeners of one namespace repeatedly. For each table, the kernel walks a hash table of the whole machine,
 * which can take a millisecond. So a pooled cluster reads a table only if its count of such sockets has changed.
 */
export class ListenerReader {
  /** Whether the namespace had a UDP socket at any reading. */
  hasSeenUdp = false;
  readonly #pid: number;
  readonly #isPooled: boolean;
  readonly #tables = new Map<
    string,
    { readonly sockets: number; readonly listeners: Listener[]; skips: number }
  >();

  constructor(pid: number, isPooled = false) {
    this.#isPooled = isPooled;
    this.#pid = pid;
  }

  read(protocols: readonly Listener['protocol'][]): Listener[] {
    const counts = readProc(`${this.#pid}/net/sockstat`) + readProc(`${this.#pid}/net/sockstat6`);
    this.hasSeenUdp ||= /^UDP6?: inuse [1-9]/m.test(counts);
    return protocols.flatMap((protocol) =>
      [protocol, `${protocol}6`].flatMap((table) => this.#listenersIn(table, protocol, counts)),
    );
  }

  #listenersIn(table: string, protocol: Listener['protocol'], counts: string): Listener[] {
    const sockets = Number.parseInt(counts.split(`${table.toUpperCase()}: inuse `)[1] ?? '', 10);
    const last = this.#tables.get(table);
    if (this.#isPooled && last?.sockets === sockets && last.skips++ < skipsMax) return last.listeners;
    const text = sockets === 0 ? '' : readTable(`/proc/${this.#pid}/net/${table}`, protocol);
    const listeners = listenersIn(text).filter((listener) => listener.protocol === protocol);
    this.#tables.set(table, { sockets, listeners, skips: 0 });
    return listeners;
  }
}

/** The kernel formats only as many lines as a read asks for. */
const block = Buffer.allocUnsafeSlow(1_024);
const connectionLine = /^ *\d+: \S+ \S+ (?!0A)\w\w /m;

function readTable(path: string, protocol: Listener['protocol']): string {
  using files = new DisposableStack();
  let text = '';
  try {
    const file = files.adopt(openSync(path, 'r'), closeSync);
    // The kernel lists TCP listeners first, and tens of thousands of closed connections may follow.
    while (protocol === 'udp' || !connectionLine.test(text)) {
      const length = readSync(file, block);
      if (length === 0) break;
      text += block.toString('latin1', 0, length);
    }
    return text;
  } catch {
    return '';
  }
}

export function isLoopback(host: string): boolean {
  return host.startsWith('127.');
}

/** The tables print each 32 bits of an address in little-endian order. */
function hostOf(hex: string): string {
  const isIpv4 = /^(0+|(0{16}FFFF0000)?\w{8})$/.test(hex);
  return isIpv4 ? Buffer.from(hex.slice(-8), 'hex').reverse().join('.') : 'ipv6';
}
