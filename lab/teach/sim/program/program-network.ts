/**
 * Carries the RPCs between nodes of course code, and captures them. Like the course's own network, it loses,
 * delays and reorders messages, and never duplicates one.
 */
import { crc32 } from 'node:zlib';
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { NodeId } from '../../../formats/history/history.ts';
import { compactRequest, compactResponse, type MessageLine } from '../../../formats/history/messages.ts';
import { describeMalformed, parseCall, parseRpcResponse, type Call } from '../../../formats/history/rpc.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { randomDelayMs, randomFraction } from '../../../sim/world/conditions.ts';
import type { Packet, SimFlow } from '../../../sim/world/sim-flow.ts';
import type { SimLinks } from '../../../sim/world/sim-links.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { ProgramContext } from '../../../sim/incarnation/program-context.ts';
import type { ProgramNode } from './program-node.ts';
import type { SourceStack } from '../../../formats/recording/program-run.ts';
import { responseTimeoutMs } from '../../../sim/incarnation/limits.ts';

/** As in the course's network, most calls whose request or response is lost fail before their timeout. */
const earlyFailure = { chance: 0.7, withinMs: 100 };

/** The fields that the bridge adds to a line of `docs/reference/rpc.md`. */
interface BridgeFields {
  readonly id?: unknown;
  readonly method?: unknown;
  readonly unmapped?: unknown;
}

export class ProgramNetwork {
  readonly bytesSent = new Map<NodeId, number>();
  /** Describes the first message that is not one of `docs/reference/rpc.md`. */
  malformed: string | undefined;
  readonly #context: ProgramContext;
  readonly #links: SimLinks;
  /** One stream for each sender and receiver, so that a message does not change the delays on other links. */
  readonly #randoms = new Map<SimFlow, Random>();
  #lastId = 0;
  #lastPacket = 0;
  #hasGap = false;

  constructor(context: ProgramContext, links: SimLinks) {
    this.#context = context;
    this.#links = links;
  }

  call(from: ProgramNode, to: ProgramNode, line: Buffer, stack: SourceStack | undefined): void {
    const { time, observed } = this.#context;
    const [start, id] = [from.starts, ++this.#lastId];
    const request = this.#read(from, line);
    const call = parseCall(request);
    if (call !== undefined)
      this.#capture({ time: time.nowNs(), from: from.id, to: to.id, id, call: compactRequest(call) });
    else this.malformed ??= `${from.id} sent ${describeMalformed(request)}`;
    if (stack !== undefined)
      observed.sent.push({
        node: from.id,
        atNs: time.nowNs(),
        id,
        to: to.id,
        method: String(request.method),
        stack,
      });

    const complete = (response?: Uint8Array): void => {
      if (isComplete) return;
      [isComplete, timeout.run] = [true, null];
      from.complete(start, Number(request.id), to.id, response);
    };
    let isComplete = false;
    const timeout = time.after(responseTimeoutMs * nsPerMs, complete);
    const lose = (): void => {
      const random = this.#randomOf(from, to);
      if (random.chance(earlyFailure.chance))
        time.after(randomFraction(random) * earlyFailure.withinMs * nsPerMs, complete);
    };
    const respond = (response: Buffer | undefined): void => {
      if (response === undefined) {
        lose();
        return;
      }
      const fields = this.#read(to, response);
      const parsed = call && fields.unmapped === undefined ? parseRpcResponse(fields) : undefined;
      if (parsed !== undefined)
        this.#capture({ time: time.nowNs(), re: id, answer: compactResponse(parsed) });
      else if (call !== undefined)
        this.malformed ??= `${to.id} handled ${call.type}, and sent ${describeMalformed(fields)}`;
      // The course's `Call` has no timeout of its own, so it returns a response however late that is.
      const held = (): void => void (timeout.run = null);
      this.#transmit(
        to,
        from,
        response,
        { rpc: call && { request: call, isResponse: true }, held },
        lose,
        complete,
      );
    };
    this.#transmit(from, to, line, { rpc: call && { request: call, isResponse: false } }, lose, (copy) => {
      if (to.isUp) {
        observed.messages.push({ time: time.nowNs(), delivered: id });
        to.handle(copy, respond);
      } else lose();
    });
  }

  #capture(line: MessageLine): void {
    this.#context.observed.messages.push(line);
    this.#links.announce(line);
  }

  /** Parses a line, and adds it to the digest. A line that the lab cannot interpret leaves a gap in the capture. */
  #read(sender: ProgramNode, line: Buffer): BridgeFields {
    const { time, observed } = this.#context;
    observed.digest.text(`${time.nowNs()} ${sender.id} ${crc32(line)}`);
    const fields: BridgeFields = parseJson(line.toString()) ?? { unmapped: 'a message is not JSON' };
    if (typeof fields.unmapped === 'string' && !this.#hasGap) {
      this.#hasGap = true;
      observed.messages.push({ time: time.nowNs(), unheard: fields.unmapped });
    }
    return fields;
  }

  #transmit(
    from: ProgramNode,
    to: ProgramNode,
    line: Buffer,
    forFaults: Pick<Packet, 'held'> & { readonly rpc: { request: Call; isResponse: boolean } | undefined },
    lose: () => void,
    deliver: (line: Uint8Array) => void,
  ): void {
    const { conditions, isFaulty, watch } = this.#context;
    const { lost, reordered, extraDelayMsMax, delayMs: usualMs } = conditions.network;
    const random = this.#randomOf(from, to);
    this.bytesSent.set(from.id, (this.bytesSent.get(from.id) ?? 0) + line.length);
    const overtakes = isFaulty && random.chance(reordered);
    const delayMs =
      randomDelayMs(random, usualMs) + (overtakes ? randomFraction(random) * extraDelayMsMax : 0);
    const copy = Buffer.from(line);
    const id = ++this.#lastPacket;
    watch?.({ kind: 'sent', id, from: from.id, to: to.id, line: copy.toString(), rpc: forFaults.rpc });
    const packet = {
      bytes: copy.length,
      delayMs,
      overtakes,
      rpc: forFaults.rpc,
      held: forFaults.held,
      due: (atNs: number) => watch?.({ kind: 'due', id, atNs }),
      lose: () => {
        watch?.({ kind: 'lost', id, reason: 'link' });
        lose();
      },
      deliver: () => {
        watch?.(to.isUp ? { kind: 'delivered', id } : { kind: 'lost', id, reason: 'receiver' });
        deliver(copy);
      },
    };
    if ((isFaulty && random.chance(lost)) || this.#links.flow(from.id, to.id).send(packet) !== 'sent')
      packet.lose();
  }

  #randomOf(from: ProgramNode, to: ProgramNode): Random {
    const flow = this.#links.flow(from.id, to.id);
    let random = this.#randoms.get(flow);
    if (random === undefined) {
      random = seededRandom(forkSeed(this.#context.seed, `network ${from.id} ${to.id}`));
      this.#randoms.set(flow, random);
    }
    return random;
  }
}
