/**
 * The calls on one collection of the built-in proxy: the subset of Toxiproxy's API that the lab uses, and the lab's own.
 * `api-server.ts` serves them over HTTP.
 */
import * as z from 'zod';
import { messageOf } from '../../support/lab-error.ts';
import { ApiError, type ProxyCollection } from './collection.ts';
import { ConnectionHold, holdSchema } from './connection-hold.ts';
import { droppedSchema, captureSchema, MessageCapture } from './messages/message-capture.ts';
import { messageFaultSchema } from './messages/message-fault.ts';
import { proxySchema, type Proxy } from './proxy.ts';
import { toxicSchema, type Toxic } from './toxic.ts';

const callSchema = z.object({ method: z.string(), path: z.string(), body: z.unknown().optional() });
export type ApiCall = z.infer<typeof callSchema>;

export interface ApiResponse {
  readonly status: number;
  readonly body?: unknown;
}

const batchSchema = z.array(callSchema);
const proxiesSchema = z.array(proxySchema);
const changeSchema = z.object({ enabled: z.boolean() });
const attributesSchema = z.object({ attributes: z.record(z.string(), z.unknown()) });

/** @param names the segments of the path for which the route has a placeholder */
type Handler = (
  collection: ProxyCollection,
  body: unknown,
  ...names: string[]
) => ApiResponse | Promise<ApiResponse>;

const ok = (body: unknown): ApiResponse => ({ status: 200, body });
export const noContent: ApiResponse = { status: 204 };

const routes: Readonly<Record<string, Handler>> = {
  // The calls of a batch are independent, like concurrent requests.
  'POST /batch': async (collection, body) =>
    ok(await Promise.all(batchSchema.parse(body).map((call) => respond(collection, call)))),
  'GET /traffic': ({ traffic }) => ok(Object.fromEntries(traffic)),
  'GET /proxies': ({ proxies }) => ok(Object.fromEntries(proxies)),
  async 'POST /populate'(collection, body) {
    const proxies: Proxy[] = [];
    for (const settings of proxiesSchema.parse(body)) proxies.push(await collection.add(settings));
    return { status: 201, body: { proxies } };
  },
  'POST /proxies': async (collection, body) => ({
    status: 201,
    body: await collection.add(proxySchema.parse(body)),
  }),
  async 'POST /proxies/:name'(collection, body, name) {
    const proxy = collection.get(name);
    await proxy.enable(changeSchema.parse(body).enabled);
    return ok(proxy);
  },
  async 'DELETE /proxies/:name'(collection, _body, name) {
    await collection.remove(name);
    return noContent;
  },

  'POST /proxies/:name/toxics'(collection, body, name) {
    const proxy = collection.get(name);
    const toxic = toxicSchema.parse(body);
    if (proxy.toxics.has(toxic.name)) throw new ApiError(409, 'toxic already exists');
    proxy.addToxic(toxic);
    return ok(toxic);
  },
  'POST /proxies/:name/toxics/:name'(collection, body, proxyName, toxicName) {
    const proxy = collection.get(proxyName);
    const toxic = toxicOf(proxy, toxicName);
    const { attributes } = attributesSchema.parse(body);
    const changed = toxicSchema.parse({ ...toxic, attributes: { ...toxic.attributes, ...attributes } });
    proxy.updateToxic(toxic, changed.attributes);
    return ok(toxic);
  },
  'DELETE /proxies/:name/toxics/:name'(collection, _body, proxyName, toxicName) {
    const proxy = collection.get(proxyName);
    proxy.removeToxic(toxicOf(proxy, toxicName));
    return noContent;
  },

  'POST /holds'({ holds, proxies }, body) {
    const { name, streams, ...settings } = holdSchema.parse(body);
    if (holds.has(name)) throw new ApiError(409, 'hold already exists');
    // A proxy that is being recreated has no connections.
    const gates = streams.flatMap(({ proxy, stream }) => proxies.get(proxy)?.gates(stream) ?? []);
    holds.set(name, new ConnectionHold(gates, settings));
    return noContent;
  },
  'GET /holds/:name': ({ holds }, _body, name) => ok({ hasMet: holds.get(name)?.hasMet === true }),
  'DELETE /holds/:name'({ holds }, _body, name) {
    holds.get(name)?.release();
    holds.delete(name);
    return noContent;
  },

  'POST /listening'(collection, body) {
    collection.messageCapture = new MessageCapture(captureSchema.parse(body));
    return noContent;
  },
  'POST /dropped'(collection, body) {
    captureOf(collection).setDropped(droppedSchema.parse(body));
    return noContent;
  },
  'POST /message-faults'(collection, body) {
    captureOf(collection).impose(messageFaultSchema.parse(body));
    return noContent;
  },
  'GET /message-faults/:name'(collection, _body, name) {
    const fault = captureOf(collection).fault(name);
    if (fault === undefined) throw new ApiError(404, 'fault not found');
    return ok({ hasMet: fault.hasMet });
  },
  'DELETE /message-faults/:name'(collection, _body, name) {
    captureOf(collection).lift(name);
    return noContent;
  },
};

export async function respond(
  collection: ProxyCollection,
  { method, path, body }: ApiCall,
): Promise<ApiResponse> {
  try {
    // Every second segment of a path is a name.
    const segments = path.split('/').slice(1);
    const handler =
      routes[`${method} /${segments.map((each, at) => (at % 2 === 0 ? each : ':name')).join('/')}`];
    if (handler === undefined) throw new ApiError(404, 'route not found');
    return await handler(
      collection,
      body,
      ...segments.filter((_, at) => at % 2 === 1).map(decodeURIComponent),
    );
  } catch (error) {
    return errorResponse(error);
  }
}

export function captureOf({ messageCapture }: ProxyCollection): MessageCapture {
  if (messageCapture === undefined) throw new ApiError(409, 'message capture is not enabled');
  return messageCapture;
}

function toxicOf({ toxics }: Proxy, name: string): Toxic {
  const toxic = toxics.get(name);
  if (toxic === undefined) throw new ApiError(404, 'toxic not found');
  return toxic;
}

export function errorResponse(error: unknown): ApiResponse {
  const isOfBody = error instanceof z.ZodError || error instanceof SyntaxError;
  const status = error instanceof ApiError ? error.status : isOfBody ? 400 : 500;
  const message = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
  return { status, body: { error: isOfBody ? `bad request body: ${message}` : message, status } };
}
