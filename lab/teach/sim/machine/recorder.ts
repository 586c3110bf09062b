/** Collects what one node does, event by event, while a failure is replayed. */
import type { NodeId } from '../../../formats/history/history.ts';
import { writesBetween } from '../../../formats/recording/fields.ts';
import type {
  Caused,
  Fields,
  Input,
  Output,
  RecordedEvent,
  Write,
} from '../../../formats/recording/recording.ts';

type Draft = { -readonly [Key in keyof RecordedEvent]: RecordedEvent[Key] } & {
  writes: Write[];
  outputs: Output[];
  prints: string[];
};

const printsMax = 50;
const printLengthMax = 1_000;

export class IncarnationRecorder {
  readonly #node: NodeId;
  readonly #nowNs: () => number;
  readonly #events: RecordedEvent[];
  #current: Draft | undefined;
  #fields: Fields = {};
  #isMuted = false;

  /** @param events the list that all nodes of the cluster add to */
  constructor(node: NodeId, nowNs: () => number, events: RecordedEvent[]) {
    this.#node = node;
    this.#nowNs = nowNs;
    this.#events = events;
  }

  /** What the other methods report belongs to this input, until the next. */
  begin(input: Input): void {
    if (input.kind === 'start') this.#fields = {};
    this.#current = this.#add(input);
    this.#isMuted = false;
  }

  /** Notes something that happens to the node, and runs none of its code. */
  interrupt(kind: 'stop' | 'pause' | 'resume'): void {
    this.#add({ kind });
  }

  describe(facts: Partial<Pick<RecordedEvent, 'lines' | 'status' | 'exception'>>): void {
    if (this.#current !== undefined) Object.assign(this.#current, facts);
  }

  write(write: Write): void {
    this.#current?.writes.push(write);
  }

  /** For a node that reports all its fields, and not its writes. */
  fields(fields: Fields, cause: Caused = {}): void {
    for (const write of writesBetween(this.#fields, fields)) this.write({ ...write, ...cause });
    this.#fields = fields;
  }

  output(output: Output): void {
    this.#current?.outputs.push(output);
  }

  /** Leaves out the further prints of this event, because they are the runtime's report of an exception. */
  mute(): void {
    this.#isMuted = true;
  }

  print(text: string): void {
    if (this.#isMuted) return;
    const prints = this.#current?.prints ?? [];
    if (prints.length <= printsMax)
      prints.push(prints.length < printsMax ? text.slice(0, printLengthMax) : '…');
  }

  #add(input: Input): Draft {
    const event = {
      node: this.#node,
      atNs: this.#nowNs(),
      input,
      lines: [],
      writes: [],
      outputs: [],
      prints: [],
    };
    this.#events.push(event);
    return event;
  }
}
