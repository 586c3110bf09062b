/**
 * The network of a build in a container (docs/adr/0022-builds-reach-only-package-registries.md). It has only a
 * loopback, and belongs to a holder container. There each package registry has an address, at which a relay listens.
 * The relay sends the connections through its standard streams to the lab, which connects to that registry.
 */
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { duplexPair, type Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { counterIn } from '../../../os/sandbox/has-tried-network.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import type { BuildEnd } from '../../build-watch.ts';
import { containerExec } from '../container-exec.ts';
import { attachInput, labelsOf } from '../engine.ts';
import { LabContainer } from '../lab-container.ts';
import { nodeImage } from './base-image.ts';
import { guardBuild } from './guard-build.ts';
import { connectToRegistry, packageRegistries, registryPorts } from './package-registries.ts';

/** `open` adds the engine's default network, which reaches whatever its machine can. */
export type BuildReach = 'registries' | 'open';

export interface BuildNetwork extends AsyncDisposable {
  /** The network mode of the build's containers. */
  readonly mode: string;
  /** Marks a failed build with `lackedNetwork` if the network may be the cause, and adds that to its problem. */
  explain(end: BuildEnd, isTimedOut: boolean): Promise<BuildEnd>;
}

export const networkGuide = 'docs/reference/dockerfile.md#dependencies';
const connectionsMax = 256;
const namesMax = 5;
const namesFile = '/tmp/names';
const hostName = 'build';
/** Only ends a hang. */
const readTimeoutMs = 60_000;
const hosts = packageRegistries.map((host, at) => ({ host, ipAddress: `127.0.1.${at + 1}` }));

/** The relay is also the name server. That knows no name, and notes those whose address was asked for. */
const relayScript = `
const [hosts, ports] = JSON.parse(process.argv[1]);
const names = new Set();
const dns = dgram.createSocket('udp4', (query, from) => {
  const labels = [];
  let at = 12;
  for (; query[at] > 0; at += query[at] + 1) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]));
  if (at + 5 > query.length || from.port === 0) return;
  if ([1, 28].includes(query.readUInt16BE(at + 1)) && names.size < ${namesMax}) {
    names.add(labels.join('.').replace(/[^\\w.-]/g, '?').slice(0, 100));
    fs.writeFileSync('${namesFile}', [...names].join(' '));
  }
  query.set([query[2] | 0x80, 0x83, 0, 1, 0, 0, 0, 0, 0, 0], 2);
  dns.send(query.subarray(0, at + 5), from.port, from.address, () => {});
}).bind(53, '127.0.0.1');
fs.writeFileSync('${namesFile}', '');
let lab;
const servers = hosts.flatMap(({ host, ipAddress }) => ports.map((port) =>
  net.createServer({ allowHalfOpen: true }, (socket) => {
    const relayed = lab.request({ ':method': 'CONNECT', ':authority': host + ':' + port });
    stream.pipeline(socket, relayed, socket, () => {});
  }).listen(port, ipAddress)));
Promise.all([dns, ...servers].map((server) => events.once(server, 'listening'))).then(() => {
  const createConnection = () => stream.Duplex.from({ readable: process.stdin, writable: process.stdout });
  lab = http2.connect('http://lab', { createConnection });
});`;

/** What package managers print if a registry, or the way to it, fails in a way that a relay cannot see. */
const failedDownload =
  /EAI_AGAIN|ENOTFOUND|ETIMEDOUT|ECONNRESET|\bE(?:429|50[234])\b|(?:could not|failed to) resolve host|temporary failure|no such host|UnknownHost|network is unreachable|connection (?:reset|refused)|timed out|i\/o timeout|too many requests|bad gateway|service unavailable|gateway time-?out|certificate verif|self.signed certificate|unknown authority/i;

/** @throws LabError `engine` or `image` if the holder cannot be started */
export async function startBuildNetwork(engine: Docker, reach: BuildReach): Promise<BuildNetwork> {
  await using cleanup = new AsyncDisposableStack();
  const image = await nodeImage(engine);
  const runId = await guardBuild(cleanup);
  const [relay, labEnd] = duplexPair();
  const ready = Promise.withResolvers<undefined>();
  const write = (chunk: Buffer): void => {
    relay.write(chunk);
    ready.resolve(undefined);
  };
  const container = new LabContainer(engine, image, { write })
    .withName(`raft-lab-${runId}-network`)
    .withLabels(labelsOf(runId))
    .withHostname(hostName)
    .withExtraHosts([...hosts, { host: hostName, ipAddress: '127.0.0.1' }])
    .withNetworkMode(reach === 'open' ? 'bridge' : 'none')
    .withHostConfig({
      Sysctls: { 'net.ipv4.ip_unprivileged_port_start': '0' },
      ...(reach === 'registries' && { Dns: ['127.0.0.1'], DnsSearch: ['.'] }),
    })
    .withOpenStdin()
    .withEntrypoint(['node', '--no-warnings', '-e', relayScript, JSON.stringify([hosts, registryPorts])]);
  const holder = engine.getContainer((await container.start().catch(broken)).getId());
  const input = cleanup.adopt(await attachInput(holder), (stream) => void stream.destroy());
  await Promise.race([ready.promise, container.waitForEnd()]);
  relay.on('error', () => undefined).pipe(input);
  const downloads = cleanup.use(new Downloads(labEnd));

  const whyLacking = async (
    { output: printed }: BuildEnd,
    isTimedOut: boolean,
  ): Promise<string | undefined> => {
    const { stdout } = await containerExec(engine, () => holder)(
      ['cat', '/proc/net/snmp', namesFile],
      readTimeoutMs,
    ).catch(broken);
    const names = (stdout.split('\n').at(-1) ?? '').split(' ').filter((name) => name !== '');
    const repair = "Check this machine's connection, or its https_proxy, and try again";
    if (downloads.failure !== undefined) return `This machine cannot reach ${downloads.failure}. ${repair}`;
    if (reach === 'registries' && (names.length > 0 || counterIn(stdout, 'Ip:', 'OutNoRoutes') > 0))
      return `It tried to reach ${names.join(', ') || 'an address'}, but a build reaches only the public package registries. Take what it needs from one of those, or put it into the folder (${networkGuide})`;
    if (reach === 'registries' && !downloads.hasBegun) return undefined;
    if (isTimedOut && downloads.hasBegun) return `Its downloads may have been too slow. ${repair}`;
    return failedDownload.test(printed.slice(-2_000))
      ? `A download seems to have failed. ${repair}`
      : undefined;
  };
  const resources = cleanup.move();
  return {
    mode: `container:${holder.id}`,
    async explain(end, isTimedOut) {
      const why = end.problem === undefined ? undefined : await whyLacking(end, isTimedOut);
      return why === undefined ? end : { ...end, problem: `${end.problem}. ${why}`, lackedNetwork: true };
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function broken(cause: unknown): never {
  throw new LabError(
    'engine',
    `The container with the network of a build has failed: ${messageOf(cause)}. Check the container engine, and try again.`,
    { cause },
  );
}

/** The lab's end of the relay. HTTP/2 carries each connection as a stream. */
class Downloads implements Disposable {
  hasBegun = false;
  /** The first registry whose connection has failed, and how. */
  failure: string | undefined;
  readonly #relay: Duplex;

  constructor(relay: Duplex) {
    this.#relay = relay.on('error', () => undefined);
    createServer({ settings: { maxConcurrentStreams: connectionsMax } })
      .on(
        'stream',
        (stream, headers) => void this.#forward(stream as ServerHttp2Stream, headers[':authority'] ?? ''),
      )
      .emit('connection', this.#relay);
  }

  async #forward(stream: ServerHttp2Stream, target: string): Promise<void> {
    const [host = '', port] = target.split(':');
    stream.on('error', () => undefined);
    if (!packageRegistries.includes(host) || !registryPorts.includes(Number(port)))
      return void stream.destroy();
    this.hasBegun = true;
    const fail = (error: unknown): void => {
      this.failure ??= `${host} (${messageOf(error)})`;
      stream.destroy();
    };
    try {
      const socket = (await connectToRegistry(host, Number(port))).on('error', fail);
      if (stream.destroyed) return void socket.destroy();
      stream.once('close', () => socket.destroy()).respond();
      stream.pipe(socket).pipe(stream);
    } catch (error) {
      fail(error);
    }
  }

  [Symbol.dispose](): void {
    this.#relay.destroy();
  }
}
