/** Tests held connections and waits for traffic, through the built-in proxy. n1 dials n2. */
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '../support/testing/eventually.ts';
import type { Flow } from './links.ts';
import { ProxyProcess } from './proxy/proxy-process.ts';
import { trafficWatch } from './proxy/traffic-watch.ts';
import { TestSocket, Upstream } from './testdata/test-socket.ts';
import { connectToxiproxy } from './toxiproxy-client.ts';
import { ToxiproxyLinks } from './toxiproxy-links.ts';

const forth = { from: 'n1', to: 'n2' };
const back = { from: 'n2', to: 'n1' };
const resources = new AsyncDisposableStack();
let upstream: Upstream;
let links: ToxiproxyLinks;
let address: string;

beforeAll(async () => {
  upstream = resources.use(await Upstream.listen());
  const toxiproxy = connectToxiproxy(resources.use(await ProxyProcess.start()));
  const proxies = [{ ...forth, listen: '127.0.0.1:0', upstream: upstream.address }];
  links = await ToxiproxyLinks.create({ toxiproxy, proxies, isCapturing: true });
  await links.resume('n2');
  address = (await toxiproxy.getAll())['n1~n2']?.listen ?? '';
});
afterEach(() => links.reset());
afterAll(() => resources.disposeAsync());

type Ends = readonly [sender: TestSocket, receiver: TestSocket];

async function passes([sender, receiver]: Ends, text: string): Promise<void> {
  sender.send(text);
  await eventually(() => expect(receiver.text).toContain(text));
}

/** Opens a connection, on which the flow's sender then says "hi". */
async function open(flow: Flow): Promise<Ends> {
  const { length } = upstream.connections;
  const client = await TestSocket.dial(address);
  await eventually(() => expect(upstream.connections).toHaveLength(length + 1));
  const [server = client] = upstream.connections.slice(length);
  const ends: Ends = flow === forth ? [client, server] : [server, client];
  await passes(ends, 'hi');
  return ends;
}

const hold = (flow: Flow, fields = {}) =>
  links.impose('h', [{ flow, effect: { kind: 'held-connection', ...fields } }]);

test('only the first connection with bytes is held, and only in one direction', async () => {
  const [other, [sender, receiver]] = [await open(forth), await open(forth)];
  await hold(forth);
  expect(await links.hasMet('h')).toBe(false);
  sender.send(' old');
  await eventually(async () => expect(await links.hasMet('h')).toBe(true));
  await passes(other, 'newer');
  await passes([receiver, sender], 'response');
  expect(receiver.text).toBe('hi');
  await links.lift('h');
  await passes([sender, receiver], ' next');
  expect(receiver.text).toBe('hi old next');
});

test.each([forth, back])(
  'the bytes of $from outlast its reset, while a new connection works',
  async (flow) => {
    const old = [await open(flow), await open(flow)];
    await hold(flow, { all: true, resets: true });
    for (const [sender] of old) sender.send(' old');
    for (const [sender] of old) expect(await sender.ended).toBe('reset');
    await open(flow);
    expect(old.map(([, { text, socket }]) => [text, socket.closed])).toEqual(old.map(() => ['hi', false]));
    await links.lift('h');
    for (const [, receiver] of old) await receiver.ended;
    expect(old.map(([, { text }]) => text)).toEqual(['hi old', 'hi old']);
  },
);

test('a wait for traffic returns the flow, or nothing at its signal', async () => {
  const [sender] = await open(back);
  const over = new AbortController();
  const next = (flows: Flow[]) => links.nextTraffic?.({ flows, bytes: 3, chunks: 2 }, over.signal);
  const silent = next([forth]);
  const sending = setInterval(() => sender.send('x'), 5);
  expect(await next([forth, back])?.finally(() => clearInterval(sending))).toEqual(back);
  over.abort();
  expect(await silent).toBeUndefined();
});

test.each([
  [{ bytes: 25, chunks: 1 }, 3],
  [{ bytes: 1, chunks: 2 }, 2],
])('%j is reached once, at chunk %d', (amounts, expected) => {
  const source = { proxy: 'n1~n2', stream: 'upstream' } as const;
  const reached: number[] = [];
  let chunk = 1;
  const take = trafficWatch({ streams: [source], ...amounts }, () => reached.push(chunk));
  for (; chunk < 6; chunk += 1) take(source, 10);
  expect(reached).toEqual([expected]);
});
