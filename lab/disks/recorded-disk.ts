/**
 * A disk that supports power cuts without root. The node runs under the recorder (`recorder/`), which reports
 * each change and flush of the data directory. A power cut rewrites the directory from the durable changes.
 */
import { readdir, rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { stallMsMax, type DiskFailure } from '../formats/plan/plan.ts';
import type { Spawn } from '../os/spawner/spawn.ts';
import { Channel } from './channel.ts';
import type { Disk } from './disk.ts';
import { DirectoryState } from './record/directory-state.ts';
import { EventParser } from './record/event-parser.ts';
import { RecordedDirectory } from './recorded-directory.ts';
import type { CallFault, FileRecord, InjectedDiskFault, DiskRecording } from './recording.ts';

const pollIntervalMs = 10;
/** While nothing waits for an event, the pipe only has to keep from filling up. The smallest pipe holds a page. */
const quiet = { pollIntervalMs: 150, bytesMax: 2_048 };
/** How long the recorder may take to exit after the node has exited. It normally takes a millisecond. */
const exitTimeoutMs = 20_000;
/** The recorder's last event, unless it is killed. */
const exitEvent = 'exit 0 0 0 0 0\n';

interface RecordedDiskOptions {
  /** The path of the recorder's executable. */
  readonly program: string;
  /** The node's data directory. */
  readonly directory: string;
  /** A new folder for the channel to the recorder. */
  readonly channelFolder: string;
  /** Whether the events of a nearly idle node may be read late. */
  readonly isPooled?: boolean | undefined;
  readonly spawn?: Spawn;
}

/** The state of the record from a start of the node until the last event of that start. */
interface Incarnation {
  readonly parser: EventParser;
  poller?: NodeJS.Timeout;
  /** When a read last returned more than a nearly idle node writes. */
  busyMs: number;
  hasRecorderExited: boolean;
  ending?: Promise<void>;
}

export class RecordedDisk implements Disk, DiskRecording {
  readonly options: RecordedDiskOptions;
  readonly #directory: RecordedDirectory;
  #isBypassed = false;
  #wasBypassed = false;
  #onNextStart: (() => void) | undefined;
  #mountedChannel: Channel | undefined;
  #incarnation: Incarnation | undefined;
  #stallTimer: NodeJS.Timeout | undefined;
  #isFailing = false;
  #holders = 0;
  #faults = 0;
  #isFaultSpent = false;
  #fault: (CallFault & { readonly id: number; readonly onHit: () => void }) | undefined;

  constructor(options: RecordedDiskOptions) {
    this.options = options;
    this.#directory = new RecordedDirectory(options.directory);
  }

  get isRebuilt(): boolean {
    return this.#directory.isRebuilt;
  }

  get injectsErrors(): boolean {
    return this.#isFailing || this.#fault !== undefined;
  }

  /** Why the recorder has lost track of the running node's files, if it has. */
  get problem(): string | undefined {
    return this.#incarnation === undefined ? undefined : this.#directory.problem;
  }

  async mount(): Promise<void> {
    this.#mountedChannel = await Channel.create(this.options.channelFolder, this.options.spawn);
    await this.#directory.adopt();
  }

  /** False after `restore` has put files into the directory. They replace the node's initial data. */
  async isEmpty(): Promise<boolean> {
    return (await readdir(this.options.directory)).length === 0;
  }

  /** Call this before each start of the node, and then start the node under the recorder with this channel. */
  async beginIncarnation(): Promise<Channel> {
    await this.#endIncarnation();
    // The kernel may have flushed all that an unrecorded node wrote, so a new record can begin there.
    if (this.#wasBypassed && !this.#isBypassed) await this.#directory.adopt();
    this.#wasBypassed = this.#isBypassed;
    this.#onNextStart?.();
    this.#onNextStart = undefined;
    this.#channel.setBypassed(this.#isBypassed);
    if (this.#isBypassed) {
      this.#directory.giveUp('the node was started without the recorder');
      return this.#channel;
    }
    // A new recorder counts calls from zero, and would apply the fault again.
    if (this.#isFaultSpent) this.#channel.clearFault();
    this.#incarnation = { parser: new EventParser(), busyMs: -Infinity, hasRecorderExited: false };
    this.#schedulePoll(this.#incarnation);
    return this.#channel;
  }

  /** From the next start on, the recorder only executes the node, and the disk has no faults. */
  bypassRecorder(isBypassed: boolean): void {
    this.#isBypassed = isBypassed;
  }

  /** Returns a function that gives the node the files that it had at its next start, if the record allows it. */
  markNextStart(): () => Promise<void> {
    let record: FileRecord | undefined;
    this.#onNextStart = () => (record = this.#directory.copy());
    return async () => {
      if (record !== undefined)
        await this.restore(record.base.after(record.operations)).catch(() => undefined);
    };
  }

  /** Whether the recorder has died. The kernel then kills the node, which must be down when this is called. */
  async hasRecorderDied(): Promise<boolean> {
    const incarnation = this.#incarnation;
    await this.#endIncarnation();
    return incarnation?.hasRecorderExited === false;
  }

  async losePower(): Promise<void> {
    this.#setFailure(undefined);
    await this.#endIncarnation();
    if (!this.#isBypassed) await this.#directory.replace((await this.#directory.verified()).durable());
  }

  stall(): Promise<void> {
    // Like a loop disk, a disk that is already stalled keeps the end of its first stall.
    this.#stallTimer ??= setTimeout(() => void this.resume(), stallMsMax).unref();
    this.#channel.setStalled(true);
    return Promise.resolve();
  }

  resume(): Promise<void> {
    clearTimeout(this.#stallTimer);
    this.#stallTimer = undefined;
    this.#mountedChannel?.setStalled(false);
    return Promise.resolve();
  }

  async flush(): Promise<void> {
    await this.#endIncarnation();
    await this.#directory.adopt();
  }

  fail(how: DiskFailure): Promise<void> {
    this.#setFailure(how);
    return Promise.resolve();
  }

  renew(): Promise<void> {
    return this.restore(DirectoryState.empty);
  }

  async remove(): Promise<void> {
    await this.resume();
    clearTimeout(this.#incarnation?.poller);
    this.#mountedChannel?.[Symbol.dispose]();
    await rm(this.options.channelFolder, { recursive: true, force: true });
  }

  position(): number {
    this.#poll();
    return this.#directory.position;
  }

  keepOperations(): Disposable {
    this.#holders += 1;
    return { [Symbol.dispose]: () => void (this.#holders -= 1) };
  }

  holdFlushes(ms: number): Disposable {
    this.#channel.holdFlushes(ms);
    return { [Symbol.dispose]: () => this.#channel.holdFlushes(0) };
  }

  inject(fault: CallFault): InjectedDiskFault {
    this.#poll();
    const id = (this.#faults += 1);
    this.#isFaultSpent = false;
    const hit = new Promise<void>((onHit) => (this.#fault = { ...fault, id, onHit }));
    this.#channel.setFault(id, fault);
    const cancel = (): void => {
      if (id === this.#faults) this.#channel.clearFault();
    };
    return { hit, [Symbol.dispose]: cancel };
  }

  async read(): Promise<FileRecord> {
    await this.#endIncarnation();
    return (await this.#directory.verified()).copy();
  }

  async restore(state: DirectoryState): Promise<void> {
    this.#setFailure(undefined);
    await this.resume();
    await this.#endIncarnation();
    await this.#directory.replace(state);
  }

  get #channel(): Channel {
    if (this.#mountedChannel === undefined) throw new Error('the disk is not mounted');
    return this.#mountedChannel;
  }

  #setFailure(how: DiskFailure | undefined): void {
    this.#isFailing = how !== undefined;
    this.#channel.setFailure(how);
  }

  #schedulePoll(incarnation: Incarnation): void {
    const isQuiet =
      this.options.isPooled === true &&
      this.#fault === undefined &&
      performance.now() - incarnation.busyMs > quiet.pollIntervalMs;
    const poll = (): void => {
      this.#poll();
      this.#schedulePoll(incarnation);
    };
    incarnation.poller = setTimeout(poll, isQuiet ? quiet.pollIntervalMs : pollIntervalMs).unref();
  }

  /** Adds the events that have arrived to the record. Returns false if no recorder is running. */
  #poll(): boolean {
    const [incarnation, bytes] = [this.#incarnation, this.#channel.read()];
    if (incarnation === undefined || bytes === undefined) return false;
    if (bytes.length === 0) return true;
    if (bytes.length > quiet.bytesMax) incarnation.busyMs = performance.now();
    // The exit event is detected without the parser, which stops when the record becomes incomplete.
    incarnation.hasRecorderExited = bytes.toString('latin1', bytes.length - exitEvent.length) === exitEvent;
    this.#directory.record((interpreter) => {
      for (const event of incarnation.parser.parse(bytes)) {
        const fault = this.#fault;
        if (event.kind === 'exit') continue;
        if (event.kind !== 'injection') interpreter.apply(event);
        else if (event.first !== fault?.id)
          throw new Error('a fault was replaced just as it affected a call');
        else {
          interpreter.injection(event, fault);
          this.#isFaultSpent = true;
          fault.onHit();
        }
      }
      if (this.#holders === 0 && interpreter.log.isMergeDue) interpreter.merge();
    });
    return true;
  }

  /** Reads the last events of a node that is down. */
  async #endIncarnation(): Promise<void> {
    const incarnation = this.#incarnation;
    if (incarnation === undefined) return;
    const end = async (): Promise<void> => {
      const deadline = performance.now() + exitTimeoutMs;
      while (this.#poll() && performance.now() < deadline) await sleep(1);
      if (this.#poll()) this.#directory.giveUp('the recorder did not exit with the node');
      clearTimeout(incarnation.poller);
      await this.#directory.endIncarnation();
      this.#incarnation = undefined;
    };
    await (incarnation.ending ??= end());
  }
}
