/** The hosts that a build in a container can reach, and how the lab connects to them. */
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';

/** Keep docs/reference/dockerfile.md in step. */
export const packageRegistries: readonly string[] = [
  ...['registry.npmjs.org', 'registry.yarnpkg.com', 'repo.yarnpkg.com', 'nodejs.org'],
  ...['pypi.org', 'files.pythonhosted.org'],
  // Go's proxy redirects to the last one for large modules.
  ...['proxy.golang.org', 'sum.golang.org', 'storage.googleapis.com'],
  ...['crates.io', 'index.crates.io', 'static.crates.io', 'static.rust-lang.org'],
  ...['repo.maven.apache.org', 'repo1.maven.org', 'plugins.gradle.org', 'plugins-artifacts.gradle.org'],
  ...['api.nuget.org', 'globalcdn.nuget.org', 'rubygems.org', 'index.rubygems.org'],
  ...['repo.hex.pm', 'builds.hex.pm', 'repo.clojars.org', 'hackage.haskell.org'],
  ...['deb.debian.org', 'security.debian.org', 'dl-cdn.alpinelinux.org'],
  ...['archive.ubuntu.com', 'security.ubuntu.com', 'ports.ubuntu.com'],
];
export const registryPorts: readonly number[] = [80, 443];

/** Shorter than the timeouts of package managers, so that the lab sees the failure before the build does. */
const connectTimeoutMs = 10_000;

/** Uses the machine's `https_proxy`, if it has one. */
export async function connectToRegistry(host: string, port: number): Promise<Duplex> {
  const proxy = process.env.https_proxy ?? process.env.HTTPS_PROXY ?? '';
  const signal = AbortSignal.timeout(connectTimeoutMs);
  if (proxy !== '')
    return tunnel(new URL(proxy.includes('://') ? proxy : `http://${proxy}`), `${host}:${port}`, signal);
  const socket = connect({ host, port, allowHalfOpen: true });
  try {
    await once(socket, 'connect', { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

async function tunnel(proxy: URL, target: string, signal: AbortSignal): Promise<Duplex> {
  const login = `${decodeURIComponent(proxy.username)}:${decodeURIComponent(proxy.password)}`;
  const headers = {
    host: target,
    ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` }),
  };
  const send = proxy.protocol === 'https:' ? https.request : http.request;
  const request = send(proxy.origin, { method: 'CONNECT', path: target, headers, agent: false }).end();
  try {
    const [{ statusCode }, socket] = (await once(request, 'connect', { signal })) as [
      http.IncomingMessage,
      Duplex,
    ];
    if (statusCode === 200) return socket;
    socket.destroy();
    throw new Error(`the proxy responded with ${statusCode}`);
  } catch (error) {
    request.on('error', () => undefined).destroy();
    throw error;
  }
}
