/** The stores of the benchmark: where each comes from, and how `verify` is told about it. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { findCompose } from '../../lab/hosts/compose/compose-cli.ts';
import { home } from '../support/session.ts';
import { etcdImage } from './etcd-compose/image.ts';
import {
  condaPackage,
  debianVersionOf,
  goProgram,
  installed,
  onPath,
  programOf,
  pythonPackage,
  versionOf,
} from './install.ts';
import { microRaftServer, microRaftVersion } from './microraft/build.ts';

export interface PreparedStore {
  /** The name and version of what runs. */
  readonly release: string;
  /** The flags of `verify` that name the store. */
  readonly flags: readonly string[];
  /** The programs that the lab must find on the PATH. */
  readonly programs: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly usesContainers?: true;
}

/** Throws an error that says what to install if the store is missing. */
export type Prepare = (cache: string) => PreparedStore | Promise<PreparedStore>;

const adapter = (file: string): string[] => ['--adapter', join(home, file)];
const ownAdapter = (name: string): string[] => adapter(`bench/stores/${name}/adapter.yaml`);
const findEtcd = (cache: string): string => programOf(cache, 'etcd', condaPackage('etcd', '3.4.16'));

/** Writes the example's adapter with serializable reads, which each node serves from its own state. */
function serializableEtcd(): string {
  const document = parseDocument(readFileSync(join(home, 'examples/etcd/etcd.yaml'), 'utf8'));
  document.setIn(['read', 'request'], 'POST /v3/kv/range {"key":"{key|base64}","serializable":true}');
  document.set('localReads', 'all');
  const file = join(mkdtempSync(join(tmpdir(), 'etcd-serializable-')), 'etcd.yaml');
  writeFileSync(file, document.toString());
  return file;
}

export const stores: Readonly<Record<string, Prepare>> = {
  etcd(cache) {
    const etcd = findEtcd(cache);
    return {
      release: `etcd ${versionOf(etcd)}`,
      flags: adapter('examples/etcd/etcd.yaml'),
      programs: [etcd],
    };
  },

  'etcd-serializable'(cache) {
    const etcd = findEtcd(cache);
    return { release: `etcd ${versionOf(etcd)}`, flags: ['--adapter', serializableEtcd()], programs: [etcd] };
  },

  async 'etcd-compose'(cache) {
    const etcd = findEtcd(cache);
    const env = { ETCD_IMAGE: etcdImage(etcd) };
    const programs = await findCompose().then(
      () => [],
      () => [join(installed(cache, condaPackage('docker-compose', '5.5.1')), 'bin/docker-compose')],
    );
    const release = `etcd ${versionOf(etcd)}`;
    return { release, flags: ownAdapter('etcd-compose'), programs, env, usesContainers: true };
  },

  nats(cache) {
    const pinned = goProgram('nats-server', 'github.com/nats-io/nats-server/v2', '2.12.1');
    const server = programOf(cache, 'nats-server', pinned);
    const flags = ['--adapter', 'nats', '--cmd', 'nats-server'];
    return { release: `NATS ${versionOf(server)}`, flags, programs: [server] };
  },

  consul(cache) {
    const consul = programOf(cache, 'consul', condaPackage('consul', '1.7.3'));
    const flags = adapter('examples/consul/consul.yaml');
    return { release: `Consul ${versionOf(consul)}`, flags, programs: [consul] };
  },

  dqlite() {
    const demo = onPath('dqlite-demo');
    if (demo === undefined)
      throw new Error('dqlite-demo is not on the PATH. Install it (Debian: apt install go-dqlite).');
    return {
      release: `go-dqlite ${debianVersionOf('go-dqlite')}`,
      flags: ownAdapter('dqlite'),
      programs: [demo],
    };
  },

  microraft(cache) {
    if (onPath('java') === undefined) throw new Error('java is not on the PATH. Install a JDK 25 or newer.');
    const server = join(installed(cache, microRaftServer()), 'bin/microraft-server');
    return { release: `MicroRaft ${microRaftVersion}`, flags: ownAdapter('microraft'), programs: [server] };
  },

  mongodb(cache) {
    const mongod = programOf(cache, 'mongod', condaPackage('mongodb', '8.3.7'));
    const env = { PYTHONPATH: installed(cache, pythonPackage('pymongo', '4.21.0')) };
    return { release: `MongoDB ${versionOf(mongod)}`, flags: ownAdapter('mongodb'), programs: [mongod], env };
  },

  rabbitmq(cache) {
    const server = programOf(cache, 'rabbitmq-server', condaPackage('rabbitmq-server', '4.2.5'));
    const version = versionOf(join(dirname(server), 'rabbitmqctl'), 'version');
    return { release: `RabbitMQ ${version}`, flags: ownAdapter('rabbitmq'), programs: [server] };
  },
};
