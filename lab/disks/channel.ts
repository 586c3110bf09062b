/** The lab's end of `recorder/channel.c`: a named pipe for the events, and a file for the controls. */
import { chmodSync, closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runTool, spawnDirectly, type InheritedFile } from '../os/spawner/spawn.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';
import type { CallFault } from './recording.ts';
import { withoutStack } from '../support/without-stack.ts';

export const eventsFile = 'events';
export const controlFile = 'control';

/** The 64-bit fields of `struct controls`, in order. The fault's path follows them. */
const fields = [
  'holdMs',
  'isStalled',
  'failure',
  'isBypassed',
  'faultId',
  'faultCall',
  'faultEffect',
  'faultNth',
] as const;
const fieldBytes = 8;
const pathBytes = 4_096;
const failures = { full: 1, 'read-only': 2 } as const;
const effects = { fail: 1, shorten: 2, block: 3, 'shorten-then-fail': 4 } as const;

/** As large as the pipe, so that one read empties it. */
const readBuffer = Buffer.allocUnsafeSlow(2 ** 20);

export class Channel implements Disposable {
  readonly #folder: string;
  readonly #events: number;
  readonly #control: number;
  #isClosed = false;

  /** Creates the two files in a new folder, to which only the lab's user has access. */
  static async create(folder: string, spawn = spawnDirectly): Promise<Channel> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await runTool(spawn, ['mkfifo', '-m', '622', join(folder, eventsFile)], {
      environment: { PATH: `${process.env.PATH ?? ''}:/usr/bin:/bin` },
    });
    return new Channel(folder);
  }

  private constructor(folder: string) {
    this.#folder = folder;
    this.#events = openSync(join(folder, eventsFile), constants.O_RDONLY | constants.O_NONBLOCK);
    this.#control = openSync(join(folder, controlFile), 'wx');
    // A recorder in a container may run as any user.
    chmodSync(join(folder, controlFile), 0o644);
    writeSync(this.#control, Buffer.alloc(fields.length * fieldBytes + pathBytes));
  }

  /** The files for the recorder to inherit. */
  get recorderEnds(): readonly [events: InheritedFile, control: InheritedFile] {
    return [
      { path: join(this.#folder, eventsFile), flags: constants.O_WRONLY },
      { path: join(this.#folder, controlFile), flags: constants.O_RDONLY },
    ];
  }

  /** Returns all bytes that have arrived. Undefined if there are none and no recorder has the pipe open. */
  read(): Buffer | undefined {
    if (this.#isClosed) return undefined;
    try {
      const length = withoutStack(() => readSync(this.#events, readBuffer));
      return length === 0 ? undefined : Buffer.from(readBuffer.subarray(0, length));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return Buffer.alloc(0);
      throw error;
    }
  }

  holdFlushes(ms: number): void {
    this.#set('holdMs', Math.ceil(ms));
  }

  setStalled(isStalled: boolean): void {
    this.#set('isStalled', isStalled ? 1 : 0);
  }

  setFailure(how: DiskFailure | undefined): void {
    this.#set('failure', how === undefined ? 0 : failures[how]);
  }

  setBypassed(isBypassed: boolean): void {
    this.#set('isBypassed', isBypassed ? 1 : 0);
  }

  /** @param id a number that no earlier fault had. It is written last, so the recorder never sees half a fault. */
  setFault(id: number, { call, effect, nth, path = '' }: CallFault): void {
    this.clearFault();
    this.#set('faultCall', call === 'write' ? 0 : 1);
    this.#set('faultEffect', effects[effect]);
    this.#set('faultNth', nth);
    this.#write(Buffer.from(`${path}\0`).subarray(0, pathBytes), fields.length * fieldBytes);
    this.#set('faultId', id);
  }

  clearFault(): void {
    this.#set('faultId', 0);
  }

  [Symbol.dispose](): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    closeSync(this.#events);
    closeSync(this.#control);
  }

  #set(field: (typeof fields)[number], value: number): void {
    const bytes = Buffer.alloc(fieldBytes);
    bytes.writeBigInt64LE(BigInt(value));
    this.#write(bytes, fields.indexOf(field) * fieldBytes);
  }

  #write(bytes: Buffer, position: number): void {
    if (!this.#isClosed) writeSync(this.#control, bytes, 0, bytes.length, position);
  }
}
