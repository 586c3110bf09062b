/**
 * A simulated HTTP connection to a node. Client requests go through the simulated links, so link faults
 * affect them. The lab's status polls (the `observer` path) bypass the links.
 */
import type { Random } from '@raft-lab/workloads';
import type { AccessPath } from '../../cluster/cluster.ts';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
} from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { randomFraction } from './conditions.ts';
import type { Packet } from './sim-flow.ts';
import type { SimLinks } from './sim-links.ts';
import { nsPerMs, type VirtualTime } from './virtual-time.ts';

/** A local network's delay. It varies, so that concurrent requests arrive in any order. */
const delayMsMin = 0.05;
const delayMsMax = 0.5;
/** Approximate size of the HTTP headers. */
const headerBytes = 200;

/** `closed` means that the connection closed without a response. */
export type HttpReply = EndpointResponse | 'closed';

export interface HttpServer {
  readonly id: NodeId;
  /** Whether connections succeed. */
  readonly isUp: boolean;
  serve(request: EndpointRequest, reply: (reply: HttpReply) => void): void;
}

export interface SimEndpointOptions {
  readonly time: VirtualTime;
  readonly random: Random;
  readonly links: SimLinks;
  readonly node: HttpServer;
  readonly via: AccessPath;
}

export class SimEndpoint implements Endpoint {
  readonly #options: SimEndpointOptions;

  constructor(options: SimEndpointOptions) {
    this.#options = options;
  }

  send(request: EndpointRequest): Promise<EndpointResponse> {
    const { time, node } = this.#options;
    return new Promise((resolve, reject) => {
      let done = false;
      /** Settles the promise through `settle`, unless it is already settled. */
      const end = (settle: () => void): void => {
        if (done) return;
        done = true;
        limit.run = null;
        time.settled();
        settle();
      };
      const fail = (code: EndpointErrorCode): void =>
        end(() => reject(new EndpointError(code, errorMessages[code](node.id, request))));
      const limit = time.after(request.timeoutMs * nsPerMs, () => fail('timeout'));
      const respond = (reply: HttpReply): void => {
        if (done) return;
        const arrived = (): void => (reply === 'closed' ? fail('closed') : end(() => resolve(reply)));
        if (!this.#transmit('response', reply === 'closed' ? 0 : reply.body.length, arrived)) fail('closed');
      };
      const arrive = (): void => {
        if (node.isUp) node.serve(request, respond);
        else fail('not-sent');
      };
      // The link is cut. Like the proxy in a real cluster, accept the connection and close it at once, so
      // that the client cannot know whether its request was delivered.
      if (!this.#transmit('request', request.body?.length ?? 0, arrive)) {
        time.after(delayMsMin * nsPerMs, () => fail('closed'));
      }
    });
  }

  /** Sends data in one direction. Returns false if the link closes the connection instead. */
  #transmit(direction: 'request' | 'response', bytes: number, deliver: () => void): boolean {
    const { time, random, links, node, via } = this.#options;
    const delayMs = delayMsMin + randomFraction(random) * (delayMsMax - delayMsMin);
    if (via === 'observer') {
      time.after(delayMs * nsPerMs, deliver);
      return true;
    }
    const flow = direction === 'request' ? links.flow('clients', node.id) : links.flow(node.id, 'clients');
    const packet: Packet = { bytes: bytes + headerBytes, delayMs, overtakes: true, deliver };
    return flow.send(packet) !== 'refused';
  }
}

const errorMessages: Readonly<Record<EndpointErrorCode, (node: string, request: EndpointRequest) => string>> =
  {
    'not-sent': (node, { method, path }) => `${node} is not running, so ${method} ${path} was not sent.`,
    closed: (node, { method, path }) =>
      `The connection to ${node} closed before the response to ${method} ${path} arrived.`,
    timeout: (node, { method, path, timeoutMs }) =>
      `${node} did not respond to ${method} ${path} within ${timeoutMs} ms.`,
  };
