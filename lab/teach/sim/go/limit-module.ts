/**
 * Rewrites a WebAssembly module that Go has built, so that it cannot run or grow without bounds. It imports its
 * memory as `lab.memory`, which lets the simulator set the maximum. Each loop counts its iterations down, and
 * calls the import `lab.refuel` at zero. Each call and each backward jump of a Go function passes the
 * start of a loop (see `shorten-jumps.ts`). An instruction that copies or fills memory counts by its length.
 */
import { memoryMebibytesMax } from '../../../sim/cluster/limits.ts';
import { shortenJumps } from './shorten-jumps.ts';
import { encode, op, WasmReader } from './wasm-binary.ts';

/** The number of iterations between two calls of `lab.refuel`, which must return this number. */
export const fuelPerCall = 100_000;

const section = { imports: 2, memories: 5, globals: 6, code: 10, data: 11 } as const;
const [noResult, int32, isMutable] = [0x40, 0x7f, 1];
/** Two names with their lengths, the kind "memory", no maximum, and a minimum of 0 pages. */
const memoryImport = Buffer.from('\x03lab\x06memory\x02\x00\x00');
const headerBytes = 8;
/** 128 bytes count as one iteration. */
const bytesPerFuelLog2 = 7;

/**
 * @returns the new module, and the pages of memory that its data needs
 * @throws Error if the bytes are not a module of the bridge
 */
export function limitModule(bytes: Uint8Array): { readonly bytes: Uint8Array; readonly dataPages: number } {
  const file = new WasmReader(Buffer.from(bytes)); // a copy, because `shortenJumps` changes it
  const parts = [file.bytes(headerBytes)];
  let [refuel, fuel, dataPages] = [-1, -1, 0];
  while (!file.isDone) {
    const id = file.byte();
    let content = file.bytes(file.number());
    const reader = new WasmReader(content);
    if (id === section.memories) {
      reader.skipNumbers(2); // the number of memories, and whether the first has a maximum
      dataPages = reader.number();
      continue;
    }
    if (id === section.imports) {
      refuel = indexOfRefuel(new WasmReader(content));
      content = Buffer.concat([encode(reader.number() + 1), reader.rest(), memoryImport]);
    } else if (id === section.globals) {
      fuel = reader.number();
      const added = Uint8Array.of(int32, isMutable, op.constant, ...encode(fuelPerCall), op.end);
      // The second new variable holds the length of a copy.
      content = Buffer.concat([encode(fuel + 2), reader.rest(), added, added]);
    } else if (id === section.code) {
      if (refuel < 0 || fuel < 0) throw new Error('it does not import lab.refuel');
      content = withFuelChecks(reader, fuel, refuel);
    } else if (id === section.data) content = asOneSegment(reader);
    parts.push(Uint8Array.of(id), encode(content.length), content);
  }
  return { bytes: Buffer.concat(parts), dataPages };
}

/** Go imports only functions, so the position of an import is also its function index. */
function indexOfRefuel(imports: WasmReader): number {
  const name = (): string => Buffer.from(imports.bytes(imports.number())).toString();
  for (let [index, count] = [0, imports.number()]; index < count; index += 1) {
    if (`${name()}.${name()}` === 'lab.refuel') return index;
    imports.skipNumbers(2);
  }
  return -1;
}

/** Go omits runs of zeros, which leaves tens of thousands of segments. An instance starts much faster from one. */
function asOneSegment(data: WasmReader): Uint8Array {
  const segments = Array.from({ length: data.number() }, () => {
    if (!data.takes(0, op.constant)) throw new Error('a data segment has no constant address');
    const at = data.number();
    data.byte(); // the end of the address
    return { at, bytes: data.bytes(data.number()) };
  });
  const length = segments.reduce((end, { at, bytes }) => Math.max(end, at + bytes.length), 0);
  if (length > memoryMebibytesMax * 2 ** 20) throw new Error(`its data exceeds ${memoryMebibytesMax} MiB`);
  const image = new Uint8Array(length);
  for (const { at, bytes } of segments) image.set(bytes, at);
  return Buffer.concat([Uint8Array.of(1, 0, op.constant, 0, op.end), encode(length), image]);
}

function fuelChecks(fuel: number, refuel: number): Record<'loop' | 'bulk', Uint8Array> {
  const get = (global = fuel): number[] => [op.getGlobal, ...encode(global)];
  const set = (global = fuel): number[] => [op.setGlobal, ...encode(global)];
  const [length, call] = [fuel + 1, [op.call, ...encode(refuel)]];
  return {
    loop: Uint8Array.of(
      ...[...get(), op.constant, 1, op.subtract, ...set()],
      ...[...get(), op.isZero, op.if, noResult, ...call, ...set(), op.end],
    ),
    // Takes the length from the stack, refuels until it is paid for, and puts it back.
    bulk: Uint8Array.of(
      ...set(length),
      ...[...get(), ...get(length), op.constant, bytesPerFuelLog2, op.shiftRight, op.subtract, ...set()],
      ...[op.loop, noResult, ...get(), op.constant, 0, op.isAtMost, op.if, noResult],
      ...[...get(), ...call, op.add, ...set(), op.branch, 1, op.end, op.end],
      ...get(length),
    ),
  };
}

function withFuelChecks(code: WasmReader, fuel: number, refuel: number): Uint8Array {
  const checks = fuelChecks(fuel, refuel);
  const parts = [encode(code.number())];
  while (!code.isDone) {
    const body = code.bytes(code.number());
    const places = shortenJumps(body);
    parts.push(encode(places.reduce((length, { kind }) => length + checks[kind].length, body.length)));
    for (const [index, { kind, offset }] of places.entries())
      parts.push(body.subarray(places[index - 1]?.offset ?? 0, offset), checks[kind]);
    parts.push(body.subarray(places.at(-1)?.offset ?? 0));
  }
  return Buffer.concat(parts);
}
