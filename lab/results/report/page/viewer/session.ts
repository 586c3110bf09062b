/** Where the reader is in one view, and the moves from there. It does not touch the document. */
import { lastWrite, writesUntil, type PastWrite } from '../../../../formats/recording/fields.ts';
import type { Caused, FieldPath, SourceLine } from '../../../../formats/recording/recording.ts';
import { thrownAt, type ViewData } from '../../view-data.ts';
import { linkMessages, type MessageLinks } from './messages.ts';
import { rowsOf, type EventRow } from './rows.ts';

/** With a `position`, the fields are those after that line. Without one, they are those after the event. */
export interface ReaderPlace extends Caused {
  readonly row: number;
  /** The values to highlight. */
  readonly values?: { readonly node: string; readonly paths: readonly FieldPath[] } | undefined;
  /** Set on arrival from a value: the number of the node's writes up to the one that is shown. */
  readonly writeCount?: number;
  /** Set if that write came before the first recorded event. */
  readonly isEarlier?: boolean;
}

export type Direction = 1 | -1;

/** A longer list starts folded, so that its key rows are in view. */
const unfoldedMax = 24;
const neighboursListed = 2;

export class Session {
  readonly data: ViewData;
  readonly links: MessageLinks;
  readonly rows: readonly EventRow[];
  readonly start: ReaderPlace;
  place: ReaderPlace;
  showsRoutine = false;
  showsWholeFile = false;
  readonly unfolded = new Set<number>();
  /** The fields that the reader has opened or closed, by their path as JSON. */
  readonly opened = new Map<string, boolean>();
  readonly #trail: ReaderPlace[] = [];

  constructor(data: ViewData) {
    this.data = data;
    this.links = linkMessages(data.recording?.events ?? []);
    this.rows = rowsOf(data, this.links);
    this.start = this.#startingPlace();
    this.place = this.start;
    this.go(this.start);
    if (this.listed.length <= unfoldedMax) this.unfold(0, this.rows.length);
  }

  get row(): EventRow {
    return this.rows[this.place.row] ?? { upTo: -1, captions: [], rank: 'key' };
  }

  /** The rows that stepping visits. */
  get listed(): number[] {
    return this.rows.flatMap(({ rank }, at) =>
      rank !== 'routine' || this.showsRoutine || at === this.place.row ? at : [],
    );
  }

  /** The selected line of the source. */
  get line(): SourceLine | undefined {
    const { at, position = -1 } = this.place;
    const { event, captions } = this.row;
    const quoted = captions.find(({ quote }) => quote !== undefined)?.quote;
    return at ?? event?.lines[position] ?? event?.exception?.at ?? quoted;
  }

  get canReturn(): boolean {
    return this.#trail.length > 0;
  }

  go(place: ReaderPlace): void {
    this.place = place;
    const { listed } = this;
    const at = listed.indexOf(place.row);
    this.unfold(listed[at - neighboursListed] ?? 0, listed[at + neighboursListed] ?? this.rows.length);
  }

  /** Goes to a place from which the reader can return. */
  jump(place: ReaderPlace): void {
    if (place !== this.place) this.#trail.push(this.place);
    this.go(place);
  }

  return(): void {
    this.go(this.#trail.pop() ?? this.place);
  }

  unfold(from: number, to: number): void {
    for (let row = from; row <= to; row += 1) this.unfolded.add(row);
  }

  placeOf(event: number, { at, position }: Caused = {}): ReaderPlace {
    return { row: this.rows.findIndex(({ upTo }) => upTo === event), at, position };
  }

  placeOfRow(row: number): ReaderPlace {
    return row === this.start.row ? this.start : { row };
  }

  nextEvent(by: Direction, matches: (row: EventRow) => boolean = () => true): ReaderPlace | undefined {
    const row = nearest(this.listed, this.place.row, by, (at) => matches(this.rows[at] ?? this.row));
    return row === undefined ? undefined : this.placeOfRow(row);
  }

  /** After an event's last line comes the first line of the same node's next event. */
  nextLine(by: Direction, skipsCalls = false): ReaderPlace | undefined {
    if (this.data.recording?.lines !== 'ordered') return undefined;
    const { lines = [], node } = this.row.event ?? {};
    const { row, values, position: now = by === 1 ? -1 : lines.length } = this.place;
    const depthMax = (skipsCalls ? lines[now]?.depth : undefined) ?? Infinity;
    const position = nearest([...lines.keys()], now, by, (at) => (lines[at]?.depth ?? 0) <= depthMax);
    if (position !== undefined) return { row, position, values };
    const next = this.nextEvent(
      by,
      ({ event }) => event?.lines[0] !== undefined && event.node === (node ?? event.node),
    );
    if (next === undefined) return undefined;
    return {
      row: next.row,
      values,
      position: by === 1 ? 0 : (this.rows[next.row]?.event?.lines.length ?? 0) - 1,
    };
  }

  /** Returns the writes that give a node its fields at the current place. */
  writesOf(node: string): PastWrite[] {
    const { recording } = this.data;
    if (recording === undefined) return [];
    const { position, writeCount = 0, values } = this.place;
    const event = this.row.upTo;
    const writes = writesUntil(recording, node, {
      event,
      position: position === undefined ? undefined : position + 1,
    });
    // A line such as `x = f()` writes only after the later lines of `f` have.
    const isIncomplete = values?.node === node && writes.length < writeCount;
    return isIncomplete ? writesUntil(recording, node, { event }).slice(0, writeCount) : writes;
  }

  /** Finds the last write of a value. If the reader is at that write already, finds the one before. */
  writerOf(node: string, path: FieldPath): ReaderPlace | undefined {
    const writes = this.writesOf(node);
    const { position, writeCount, values } = this.place;
    const before =
      writeCount !== undefined && values?.node === node && values.paths[0]?.join() === path.join()
        ? writes.slice(0, writeCount - 1)
        : writes;
    const elsewhere = before.filter(
      (write) => position === undefined || write.event !== this.row.upTo || write.position !== position,
    );
    const write = lastWrite(elsewhere, path) ?? lastWrite(before, path);
    if (write === undefined) return undefined;
    const found = { values: { node, paths: [path] }, writeCount: writes.indexOf(write) + 1 };
    return write.event === undefined
      ? { ...found, row: this.place.row, position, at: write.at, isEarlier: true }
      : { ...found, ...this.placeOf(write.event, write) };
  }

  #startingPlace(): ReaderPlace {
    const { recording, location } = this.data;
    const { mark, events = [] } = recording ?? {};
    const node = mark && events[mark.event]?.node;
    if (mark !== undefined && node !== undefined)
      return { ...this.placeOf(mark.event, mark), values: { node, paths: mark.values } };
    const thrown = recording === undefined ? -1 : thrownAt(recording);
    if (thrown >= 0) return this.placeOf(thrown, events[thrown]?.exception);
    // The headline names the symptom, if there is one.
    const row = ['symptom', 'violation']
      .map((kind) => this.rows.findLastIndex(({ captions }) => captions.some((each) => each.mark === kind)))
      .find((at) => at >= 0);
    return { row: row ?? this.rows.length - 1, at: location };
  }
}

function nearest(
  all: readonly number[],
  from: number,
  by: Direction,
  matches: (at: number) => boolean,
): number | undefined {
  return by === 1
    ? all.find((at) => at > from && matches(at))
    : all.findLast((at) => at < from && matches(at));
}
