/** Translates the inputs and frames of one incarnation of course code for its node's recorder. */
import * as z from 'zod';
import type { Fields, Input, SourceLine, Value } from '../../../formats/recording/recording.ts';
import type { SourceMap } from '../../../formats/recording/source-map.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { clientEvent } from '../guest/protocol.ts';
import type { NodeEvent } from '../../../sim/cluster/node-process.ts';
import type { Crash } from '../../../formats/recording/program-run.ts';
import type { IncarnationRecorder } from '../machine/recorder.ts';
import { linesOf, type Block } from './block-lines.ts';
import { Frame } from './frames.ts';
import { readStacks } from './go-stacks.ts';

const writesSchema = z.array(
  z.object({ path: z.array(z.string()).min(1), value: z.custom<Value>().exactOptional() }),
);

/** What the bridge adds to a message for its own use. */
const bridgeFields = new Set(['gob', 'gobFrom', 'method', 'describeLog', 'ledTerm']);

function messageIn(line: Uint8Array): Fields {
  const all = Object.entries((parseJson(Buffer.from(line).toString()) ?? {}) as Fields);
  // Only a clerk's request has a number above 0.
  return Object.fromEntries(
    all.filter(([name, value]) => !bridgeFields.has(name) && (name !== 'clerk' || value !== 0)),
  );
}

export class GoRecorder {
  readonly #recorder: IncarnationRecorder;
  readonly #program: SourceMap;
  /** The sender of each request to the node, by the number of its frame. */
  readonly #senders = new Map<number, string>();
  #blocks: readonly Block[] = [];

  constructor(recorder: IncarnationRecorder, program: SourceMap) {
    this.#recorder = recorder;
    this.#program = program;
  }

  begin(input: NodeEvent): void {
    this.#recorder.begin(this.#inputOf(input));
  }

  receive(kind: number, id: number, data: Buffer): void {
    const recorder = this.#recorder;
    if (kind === Frame.peerResponse)
      recorder.output({ kind: 'response', peer: this.#senders.get(id) ?? '', message: messageIn(data) });
    if (kind !== Frame.writes && kind !== Frame.applied) return;
    const [json = null, origin] = [parseJson(data.toString('utf8', 0, id)), data.toString('utf8', id)];
    if (kind === Frame.applied) {
      const at = readStacks(origin, this.#program)[0]?.frames[0];
      recorder.output({ kind: 'apply', data: json as Value, at });
      return;
    }
    const [, file, line] = /^(.+):(\d+)$/.exec(origin) ?? [];
    const at = file === undefined ? undefined : { file, line: Number(line) };
    for (const write of writesSchema.safeParse(json).data ?? []) recorder.write({ ...write, at });
  }

  sent(peer: string, line: Buffer, at: SourceLine | undefined): void {
    this.#recorder.output({ kind: 'request', peer, message: messageIn(line), at });
  }

  replied(client: number, status: number, body: string): void {
    this.#recorder.output({ kind: 'reply', client, status, body: (parseJson(body) ?? null) as Value });
  }

  ran(blocks: readonly Block[]): void {
    this.#blocks = blocks;
    this.#recorder.describe({ lines: linesOf(this.#program, blocks) });
  }

  crashed({ message, stack, isHang }: Crash): void {
    this.#recorder.describe({
      lines: linesOf(this.#program, this.#blocks, isHang ? [] : stack?.frames),
      exception: { message, at: stack?.frames[0] },
    });
  }

  #inputOf(input: NodeEvent): Input {
    if (input.kind === 'start') return input;
    if (input.kind === 'client') {
      const asked = clientEvent(input.request);
      const { event, ...details } = typeof asked === 'string' ? { event: input.request.path } : asked;
      return { kind: 'client', client: input.id, operation: event, details: details as Fields };
    }
    // A call without a response has timed out.
    if (input.kind === 'timer' || input.payload?.line === undefined) return { kind: 'timer' };
    const { kind, peer } = input;
    if (kind === 'request') this.#senders.set(input.id, peer);
    return { kind, peer, message: messageIn(input.payload.line.bytes) };
  }
}
