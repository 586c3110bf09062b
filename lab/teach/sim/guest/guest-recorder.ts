/** Translates the events, traces and effects of one incarnation of a guest for its node's recorder. */
import type {
  Caused,
  ExecutedLine,
  Fields,
  Input,
  SourceLine,
  Value,
} from '../../../formats/recording/recording.ts';
import type { IncarnationRecorder } from '../machine/recorder.ts';
import type { Effect, GuestEvent, GuestResponse } from './protocol.ts';
import { linesIn } from './stack-lines.ts';
import type { SourceFile } from '../../../formats/source-location.ts';

const recordsMax = 100;

/** The guest gets the simulator's ID of a peer's request. This has the peer's own. */
export interface PeerRequest {
  readonly peer: string;
  readonly id: Value | undefined;
}

export class GuestRecorder {
  readonly #recorder: IncarnationRecorder;
  readonly #sources: readonly SourceFile[];
  readonly #requests: ReadonlyMap<unknown, PeerRequest>;
  /** The same few statements run again and again. */
  readonly #statements = new Map<string, ExecutedLine>();
  #lines: readonly ExecutedLine[] = [];
  #returnedAt: number | undefined;
  #threwAt: number | undefined;

  /** @param requests the open requests of peers, by the ID that the guest gets */
  constructor(
    recorder: IncarnationRecorder,
    sources: readonly SourceFile[],
    requests: ReadonlyMap<unknown, PeerRequest>,
  ) {
    this.#recorder = recorder;
    this.#sources = sources;
    this.#requests = requests;
  }

  /** @param peer the sender, if the event is a message */
  begin(event: GuestEvent, peer = ''): void {
    this.#recorder.begin(this.#inputOf(event, peer));
  }

  see({ trace }: GuestResponse): void {
    if (trace === undefined) return;
    const { statements, lines, writes = [], returns = [], fields, status, threw } = trace;
    const results = new Map(returns.map(({ position, value }) => [position, value]));
    this.#lines =
      statements?.map((text, position) => {
        const [line, returned] = [this.#statement(text), results.get(position)];
        return returned === undefined ? line : { ...line, returned };
      }) ??
      lines.flatMap((stack) => linesIn(stack, this.#sources).slice(0, 1)).map((at) => ({ ...at, depth: 0 }));
    this.#returnedAt = statements && this.#lines.findLastIndex(({ depth }) => depth === 0);
    this.#threwAt = threw?.position ?? undefined;
    this.#recorder.describe({ lines: this.#lines, status });
    for (const { path, value, position } of writes)
      this.#recorder.write({ path, ...(value !== undefined && { value }), ...this.#cause({ position }) });
    if (threw !== undefined) this.#recorder.mute();
    if (fields !== undefined) this.#recorder.fields(fields);
  }

  carryOut(effect: Effect): void {
    // A starter's plumbing responds after the handler has returned.
    const position = effect.position ?? (effect.effect === 'respond' ? this.#returnedAt : undefined);
    const [recorder, cause] = [this.#recorder, this.#cause({ ...effect, position })];
    if (effect.effect === 'send') {
      recorder.output({ kind: 'request', peer: effect.to, message: effect.message, ...cause });
    } else if (effect.effect === 'respond') {
      const { peer, id: re = null } = this.#requests.get(effect.message?.re) ?? {};
      if (peer !== undefined)
        recorder.output({ kind: 'response', peer, message: { ...effect.message, re }, ...cause });
    } else if (effect.effect === 'reply') {
      const { client, status, body = null } = effect;
      recorder.output({ kind: 'reply', client, status, body: body as Value, ...cause });
    } else if (effect.effect === 'flush') recorder.output({ kind: 'disk', operation: 'flush', ...cause });
    else {
      const data = (effect.effect === 'append' ? (effect.record ?? null) : effect.records) as Value;
      recorder.output({ kind: 'disk', operation: effect.effect, data, ...cause });
    }
  }

  /** @param at the line that the runtime has printed */
  crashed(message: string, at: SourceLine | undefined): void {
    const cause = this.#cause({ position: this.#threwAt });
    this.#recorder.describe({ exception: { message, ...cause, at: at ?? cause.at } });
  }

  #inputOf({ event: kind, client, ...details }: GuestEvent, peer: string): Input {
    const message = details.message as Fields;
    if (kind === 'start') return { kind, journal: (details.journal as Value[]).slice(-recordsMax) };
    if (kind === 'tick') return { kind: 'timer' };
    if (kind === 'response') return { kind, peer, message };
    if (kind !== 'request')
      return { kind: 'client', client: Number(client), operation: kind, details: details as Fields };
    const id = this.#requests.get(message.id)?.id ?? null;
    return { kind, peer, message: { ...message, id } };
  }

  #statement(text: string): ExecutedLine {
    let statement = this.#statements.get(text);
    if (statement === undefined) {
      const [, file = '', line = 0, depth = 0, held] =
        /^([^:\p{Cc}]{1,255}):(\d{1,9}) (\d{1,9})(?: (true|false))?$/u.exec(text) ?? [];
      statement = {
        file,
        line: Number(line),
        depth: Number(depth),
        ...(held !== undefined && { held: held === 'true' }),
      };
      this.#statements.set(text, statement);
    }
    return statement;
  }

  #cause({ position, stack = '' }: Pick<Effect, 'position' | 'stack'>): Caused {
    const ran = this.#lines[position ?? -1];
    return ran === undefined
      ? { at: linesIn(stack, this.#sources)[0] }
      : { at: { file: ran.file, line: ran.line }, position: position ?? undefined };
  }
}
