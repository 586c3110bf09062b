import { parseJson } from '../support/parse-json.ts';
import type { Exec, NodeHandle } from './adapter.ts';
import { EndpointError, type Endpoint } from './endpoint.ts';
import { Refusal } from './refusal.ts';
import { ExchangeLog } from './transcript.ts';

/** How an adapter reaches a node. */
export interface NodeAccess extends Pick<NodeHandle, 'id' | 'token'> {
  /** The endpoints for the node's client port and peer port. */
  readonly client: Endpoint & { readonly origin: string };
  readonly peer: Endpoint;
  readonly exec?: Exec;
}

/**
 * Returns the `NodeHandle` for one request from the lab. The adapter may use the handle for several HTTP
 * calls.
 */
export function createHandle({ id, token, client, peer, exec }: NodeAccess, timeoutMs: number): NodeHandle {
  const untilMs = performance.now() + timeoutMs;
  let hasSent = false;
  return {
    id,
    token,
    get address() {
      return new URL(client.origin).host;
    },
    get leftMs() {
      return Math.max(1, Math.ceil(untilMs - performance.now()));
    },
    refuse(type, why, leader) {
      throw new Refusal(type, why, leader);
    },
    ...(exec && {
      exec(this: NodeHandle, argv) {
        hasSent = true;
        const result = exec(argv, this.leftMs);
        ExchangeLog.current?.add(
          argv.join(' '),
          result.then(({ code, stdout, stderr }) => ({ body: `exit code ${code} ${stdout} ${stderr}` })),
        );
        return result;
      },
    }),
    async http(method, path, body, { headers = {}, port = 'client', withinMs = Infinity } = {}) {
      const isJson = body !== undefined && typeof body !== 'string';
      try {
        const response = await (port === 'peer' ? peer : client).send({
          method,
          path,
          timeoutMs: Math.min(withinMs, this.leftMs),
          headers: isJson ? { 'content-type': 'application/json', ...headers } : headers,
          ...(body !== undefined && { body: isJson ? JSON.stringify(body) : body }),
        });
        hasSent = true;
        const json = parseJson(response.body.replace(/^\uFEFF/, ''));
        return { status: response.status, headers: response.headers, body: response.body, json };
      } catch (error) {
        // Do not report `not-sent` if an earlier HTTP call for this request was sent, because that call may
        // have taken effect.
        if (error instanceof EndpointError && error.code === 'not-sent' && hasSent)
          throw new EndpointError('closed', error.message);
        throw error;
      }
    },
  };
}
