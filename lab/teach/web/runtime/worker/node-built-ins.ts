/** What the simulator uses of Node's modules, for a browser. */
import CRC32 from 'crc-32';

export function crc32(data: Uint8Array): number {
  return CRC32.buf(data) >>> 0;
}

/** A browser does not limit the number of listeners. */
export function setMaxListeners(): void {
  return undefined;
}

/** Only adapters set a store, and they do not run here. */
export class AsyncLocalStorage {
  readonly run = unavailable('AsyncLocalStorage.run');

  getStore(): undefined {
    return undefined;
  }
}

/** Returns a value that throws when it is called, constructed or read. */
export function unavailable(name: string): unknown {
  function fail(): never {
    throw new Error(`${name} is not available in a browser`);
  }
  return new Proxy(fail, { get: fail });
}
