/** Captures the RPCs between simulated nodes, as the proxy does between real ones. */
import { compactRequest, compactResponse, type MessageLine } from '../../formats/history/messages.ts';
import {
  describeMalformed,
  isCall,
  parseCall,
  parseRpcResponse,
  type Call,
  type RpcResponse,
} from '../../formats/history/rpc.ts';
import type { SimLinks } from '../world/sim-links.ts';
import type { PeerCall, PeerLine, PeerMessage } from './peer-message.ts';
import type { ClusterContext } from './sim-program.ts';

export class MessageCapture {
  /** Describes the first message that is not one of `docs/reference/rpc.md`. */
  malformed: string | undefined;
  readonly #context: Pick<ClusterContext, 'time' | 'observed'>;
  readonly #links: Pick<SimLinks, 'announce'>;
  #lastId = 0;
  #hasGap = false;

  constructor(context: Pick<ClusterContext, 'time' | 'observed'>, links: Pick<SimLinks, 'announce'>) {
    this.#context = context;
    this.#links = links;
  }

  sent(message: PeerMessage): void {
    const { call, isResponse, payload } = message;
    if (call === undefined || payload.line === undefined) return;
    this.#noteGap(payload.line);
    if (isResponse) this.#response(message, call, payload.line);
    else this.#request(message, call, payload.line);
  }

  delivered({ call }: PeerMessage): void {
    const { time, observed } = this.#context;
    if (call?.captured?.request !== undefined)
      observed.messages.push({ time: time.nowNs(), delivered: call.captured.id });
  }

  #request({ from, to, payload: { core, stack } }: PeerMessage, call: PeerCall, { fields }: PeerLine): void {
    const [time, id] = [this.#context.time.nowNs(), ++this.#lastId];
    // The reference node also has RPCs of its own, such as `Forward`.
    if (core !== undefined && !isCall(String(fields.type))) return;
    const request = core === undefined ? parseCall(fields) : (fields as Call);
    call.captured = { id, request };
    if (request === undefined) this.malformed ??= `${from} sent ${describeMalformed(fields)}`;
    else this.#add({ time, from, to, id, call: compactRequest(request) });
    if (stack !== undefined)
      this.#context.observed.sent.push({
        node: from,
        atNs: time,
        id,
        to,
        method: String(fields.method),
        stack,
      });
  }

  #response({ from, payload: { core } }: PeerMessage, { captured }: PeerCall, { fields }: PeerLine): void {
    if (captured?.request === undefined) return;
    const response = core === undefined ? validResponse(fields) : (fields as RpcResponse);
    if (response === undefined)
      this.malformed ??= `${from} handled ${captured.request.type}, and sent ${describeMalformed(fields)}`;
    else this.#add({ time: this.#context.time.nowNs(), re: captured.id, answer: compactResponse(response) });
  }

  #add(line: MessageLine): void {
    this.#context.observed.messages.push(line);
    this.#links.announce(line);
  }

  /** A line that the lab cannot interpret leaves a gap in the capture. */
  #noteGap({ fields: { unmapped } }: PeerLine): void {
    const { time, observed } = this.#context;
    if (typeof unmapped !== 'string' || this.#hasGap) return;
    this.#hasGap = true;
    observed.messages.push({ time: time.nowNs(), unheard: unmapped });
  }
}

function validResponse(fields: PeerLine['fields']): RpcResponse | undefined {
  return fields.unmapped === undefined ? parseRpcResponse(fields) : undefined;
}
