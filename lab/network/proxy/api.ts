/**
 * The HTTP API of the built-in proxy: the subset of Toxiproxy's API that the lab uses, plus `/traffic`,
 * `/listening`, `/messages`, `/dropped` and `/message-faults`.
 */
import express, { type ErrorRequestHandler, type Express, type Request } from 'express';
import * as z from 'zod';
import { messageOf } from '../../support/lab-error.ts';
import { ApiError, type ProxyCollection } from './collection.ts';
import { droppedSchema, captureSchema, MessageCapture } from './messages/message-capture.ts';
import { messageFaultSchema } from './messages/message-fault.ts';
import { proxySchema, type Proxy } from './proxy.ts';
import { toxicSchema, type Toxic } from './toxic.ts';

/** A reader of `/messages` that falls this far behind misses messages. */
const unreadBytesMax = 1024 * 1024;

const changeSchema = z.object({ enabled: z.boolean() });
const attributesSchema = z.object({ attributes: z.record(z.string(), z.unknown()) });

export function createApi(collection: ProxyCollection): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  // Reject browsers, so that a web page cannot control the proxy.
  app.use((request, response, next) => {
    if (request.get('user-agent')?.startsWith('Mozilla/') === true)
      response.status(403).type('text').send('User agent not allowed\n');
    else next();
  });
  app.use(express.json({ type: () => true, limit: '1mb' }));

  app.get('/traffic', (_request, response) => void response.json(Object.fromEntries(collection.traffic)));
  app.get('/proxies', (_request, response) => void response.json(Object.fromEntries(collection.proxies)));
  app.post('/populate', async (request, response) => {
    const proxies: Proxy[] = [];
    for (const settings of z.array(proxySchema).parse(request.body))
      proxies.push(await collection.add(settings));
    response.status(201).json({ proxies });
  });
  app.post('/proxies', async (request, response) => {
    response.status(201).json(await collection.add(proxySchema.parse(request.body)));
  });
  app.post('/proxies/:proxy', async (request, response) => {
    const proxy = collection.get(request.params.proxy);
    await proxy.enable(changeSchema.parse(request.body).enabled);
    response.json(proxy);
  });
  app.delete('/proxies/:proxy', async (request, response) => {
    await collection.remove(request.params.proxy);
    response.status(204).end();
  });

  app.post('/proxies/:proxy/toxics', (request, response) => {
    const proxy = collection.get(request.params.proxy);
    const toxic = toxicSchema.parse(request.body);
    if (proxy.toxics.has(toxic.name)) throw new ApiError(409, 'toxic already exists');
    proxy.addToxic(toxic);
    response.json(toxic);
  });
  app.post('/proxies/:proxy/toxics/:toxic', (request, response) => {
    const { proxy, toxic } = toxicOf(collection, request);
    const { attributes } = attributesSchema.parse(request.body);
    const changed = toxicSchema.parse({ ...toxic, attributes: { ...toxic.attributes, ...attributes } });
    proxy.updateToxic(toxic, changed.attributes);
    response.json(toxic);
  });
  app.delete('/proxies/:proxy/toxics/:toxic', (request, response) => {
    const { proxy, toxic } = toxicOf(collection, request);
    proxy.removeToxic(toxic);
    response.status(204).end();
  });

  app.post('/listening', (request, response) => {
    collection.messageCapture = new MessageCapture(captureSchema.parse(request.body));
    response.status(204).end();
  });
  app.get('/messages', (_request, response) => {
    let hasGap = false;
    captureOf(collection).follow((line) => {
      if (response.writableLength < unreadBytesMax) response.write(`${JSON.stringify(line)}\n`);
      else if (!hasGap) {
        hasGap = true;
        response.write(`${JSON.stringify({ time: line.time, unheard: 'the reader is too slow' })}\n`);
      }
    });
    response.type('application/jsonl').flushHeaders();
  });
  app.post('/dropped', (request, response) => {
    captureOf(collection).setDropped(droppedSchema.parse(request.body));
    response.status(204).end();
  });
  app.post('/message-faults', (request, response) => {
    captureOf(collection).impose(messageFaultSchema.parse(request.body));
    response.status(204).end();
  });
  app.get('/message-faults/:name', (request, response) => {
    const fault = captureOf(collection).fault(request.params.name);
    if (fault === undefined) throw new ApiError(404, 'fault not found');
    response.json({ hasMet: fault.hasMet });
  });
  app.delete('/message-faults/:name', (request, response) => {
    captureOf(collection).lift(request.params.name);
    response.status(204).end();
  });

  app.use(sendError);
  return app;
}

function captureOf({ messageCapture }: ProxyCollection): MessageCapture {
  if (messageCapture === undefined) throw new ApiError(409, 'message capture is not enabled');
  return messageCapture;
}

function toxicOf(
  collection: ProxyCollection,
  { params }: Request<{ proxy: string; toxic: string }>,
): { readonly proxy: Proxy; readonly toxic: Toxic } {
  const proxy = collection.get(params.proxy);
  const toxic = proxy.toxics.get(params.toxic);
  if (toxic === undefined) throw new ApiError(404, 'toxic not found');
  return { proxy, toxic };
}

const sendError: ErrorRequestHandler = (error: unknown, _request, response, _next) => {
  const isOfBody = error instanceof z.ZodError || (error instanceof Error && 'body' in error);
  const status = error instanceof ApiError ? error.status : isOfBody ? 400 : 500;
  const message = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
  response.status(status).json({ error: isOfBody ? `bad request body: ${message}` : message, status });
};
