/** The way from a client, or from an observer that no fault touches, to a node's endpoint and back. */
import type { Random } from '@raft-lab/workloads';
import type { Entrance } from '../../cluster/cluster.ts';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointErrorCode,
  type EndpointRequest,
} from '../../cluster/adapters/endpoint.ts';
import { share } from './conditions.ts';
import type { Parcel } from './sim-flow.ts';
import type { SimLinks } from './sim-links.ts';
import type { HttpReply, SimNode } from './sim-node.ts';
import { nsPerMs, type VirtualTime } from './virtual-time.ts';

const delayMsMin = 0.05;
const delayMsMax = 0.5;
/** About the size of headers. */
const headerBytes = 200;

export interface SimEndpointOptions {
  readonly time: VirtualTime;
  readonly random: Random;
  readonly links: SimLinks;
  readonly node: Pick<SimNode, 'id' | 'isUp' | 'serve'>;
  readonly entrance: Entrance;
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
      /** Lets `tell` say how it ended, once. */
      const end = (tell: () => void): void => {
        if (done) return;
        done = true;
        limit.run = null;
        time.settled();
        tell();
      };
      const fail = (code: EndpointErrorCode): void =>
        end(() => reject(new EndpointError(code, sentences[code](node.id, request))));
      const limit = time.after(request.timeoutMs * nsPerMs, () => fail('timeout'));
      const answer = (reply: HttpReply): void => {
        if (done) return;
        const arrived = (): void => (reply === 'closed' ? fail('closed') : end(() => resolve(reply)));
        if (!this.#carry('back', reply === 'closed' ? 0 : reply.body.length, arrived)) fail('closed');
      };
      const arrive = (): void => {
        if (node.isUp) node.serve(request, answer);
        else fail('not-sent');
      };
      // The proxy in between accepts the connection, and ends it at once: the written bytes may have gone
      // through.
      if (!this.#carry('there', request.body?.length ?? 0, arrive)) {
        time.after(delayMsMin * nsPerMs, () => fail('closed'));
      }
    });
  }

  /** Returns false if the connection ends instead. */
  #carry(way: 'there' | 'back', bytes: number, deliver: () => void): boolean {
    const { time, random, links, node, entrance } = this.#options;
    const delayMs = delayMsMin + share(random) * (delayMsMax - delayMsMin);
    if (entrance === 'observer') {
      time.after(delayMs * nsPerMs, deliver);
      return true;
    }
    const flow = way === 'there' ? links.flow('clients', node.id) : links.flow(node.id, 'clients');
    const parcel: Parcel = { bytes: bytes + headerBytes, delayMs, overtakes: true, deliver };
    return flow.send(parcel) !== 'refused';
  }
}

const sentences: Readonly<Record<EndpointErrorCode, (node: string, request: EndpointRequest) => string>> = {
  'not-sent': (node, { method, path }) => `${node} does not run, so ${method} ${path} was not sent.`,
  closed: (node, { method, path }) =>
    `The connection to ${node} ended before ${method} ${path} was answered.`,
  timeout: (node, { method, path, timeoutMs }) =>
    `${node} did not answer ${method} ${path} within ${timeoutMs} ms.`,
};
