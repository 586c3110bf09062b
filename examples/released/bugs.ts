/**
 * Known bugs in released Raft libraries and systems. Each has a fault plan, a test case or a program that
 * reproduces it, and a fixed version or setting that passes.
 */
import {
  etcd,
  etcd34,
  etcdFromSource,
  hashicorpRaft,
  natsServer,
  pysyncobj,
  type Install,
} from './install.ts';

export interface Variant {
  readonly label: string;
  readonly install: Install;
  /** The value of `--adapter`, for a system with its own API. */
  readonly adapter?: string;
  /** Further arguments of the node's command. */
  readonly arguments?: string;
  /** Replaces the bug's plan, for a control where no version or setting avoids the bug. */
  readonly plan?: string;
  /** Environment variables for the node, documented in its README. */
  readonly env?: Readonly<Record<string, string>>;
}

interface Bug {
  /** The name for `make released NAME=`; its section in `docs/evidence/bugs.md` has the same name. */
  readonly name: string;
  readonly summary: string;
  readonly buggy: Variant;
  readonly fixed: Variant;
}

/** A bug that `raft-lab test` reproduces. */
export interface BugWithPlan extends Bug {
  /** The path of the plan, relative to this file. */
  readonly plan: string;
  /**
   * The checked properties (`docs/reference/results.md`) that the bug can violate. The bug counts as reproduced if at
   * least one of them fails.
   */
  readonly breaks: readonly string[];
  /** Further options of `raft-lab test`, such as `--keep-going` if another property may fail first. */
  readonly options?: readonly string[];
}

/** A bug that a Python program reproduces without the lab. */
export interface BugWithProgram extends Bug {
  /**
   * The path of the program, relative to this file. Its argument is the node's command, with `--control` for
   * the fixed variant. It exits with 10 if the bug appeared, and with 0 if the node behaved correctly.
   */
  readonly program: string;
}

/** A bug that a test case reproduces. */
export interface BugWithTestCase extends Bug {
  readonly testCase: string;
}

export type ReleasedBug = BugWithPlan | BugWithTestCase | BugWithProgram;

const flushingNats: Variant = {
  label: 'NATS JetStream 2.12.1 with sync_interval: always',
  install: natsServer('v2.12.1'),
  adapter: 'nats',
  arguments: '--config examples/released/nats/sync-always.conf',
};

export const releasedBugs: readonly ReleasedBug[] = [
  {
    name: 'pysyncobj-lost-writes',
    summary: 'acknowledged writes are lost after a restart of all nodes',
    plan: 'pysyncobj/lost-writes.yaml',
    breaks: ['linearizable'],
    buggy: { label: 'PySyncObj 0.3.15', install: pysyncobj('requirements.txt') },
    fixed: { label: 'PySyncObj 0.3.17', install: pysyncobj('requirements-fixed.txt') },
  },
  {
    name: 'raft-late-snapshot',
    summary: 'a delayed snapshot rolls a follower back to an older state',
    plan: 'hashicorp-raft/late-snapshot.yaml',
    breaks: ['status-promises', 'alive'],
    buggy: { label: 'hashicorp/raft 1.7.3', install: hashicorpRaft },
    fixed: {
      label: 'hashicorp/raft 1.7.3 with a transport timeout of 10 s',
      install: hashicorpRaft,
      env: { TRANSPORT_TIMEOUT_MS: '10000' },
    },
  },
  {
    name: 'raft-stale-reads',
    summary: 'reads confirmed by VerifyLeader are stale',
    plan: 'hashicorp-raft/stale-reads.yaml',
    options: ['--keep-going'],
    breaks: ['linearizable'],
    buggy: {
      label: 'hashicorp/raft 1.7.3 with VerifyLeader',
      install: hashicorpRaft,
      env: { TRANSPORT_TIMEOUT_MS: '10000' },
    },
    fixed: {
      label: 'hashicorp/raft 1.7.3 with reads through the log',
      install: hashicorpRaft,
      env: { TRANSPORT_TIMEOUT_MS: '10000', READS: 'log' },
    },
  },
  {
    name: 'raft-two-values',
    summary: 'nodes keep different entries at the same log index',
    plan: 'hashicorp-raft/two-values.yaml',
    options: ['--keep-going'],
    breaks: ['linearizable', 'status-promises'],
    buggy: {
      label: 'hashicorp/raft 1.7.3 with a leader lease of 1 s',
      install: hashicorpRaft,
      env: { TRANSPORT_TIMEOUT_MS: '10000', LEADER_LEASE_MS: '1000' },
    },
    fixed: {
      label: 'hashicorp/raft 1.7.3 with a leader lease of half a second',
      install: hashicorpRaft,
      env: { TRANSPORT_TIMEOUT_MS: '10000' },
    },
  },
  {
    name: 'nats-two-swaps',
    summary: 'two writes that expect the same sequence both succeed',
    plan: 'nats/quiet.yaml',
    breaks: ['linearizable'],
    buggy: { label: 'NATS JetStream 2.9.10', install: natsServer('v2.9.10'), adapter: 'nats' },
    fixed: { label: 'NATS JetStream 2.10.29', install: natsServer('v2.10.29'), adapter: 'nats' },
  },
  {
    name: 'nats-damaged-block',
    summary: 'one flipped bit on one follower loses acknowledged writes',
    plan: 'nats/damaged-block.yaml',
    breaks: ['linearizable'],
    buggy: flushingNats,
    fixed: {
      ...flushingNats,
      label: 'NATS JetStream 2.12.1 without the damage',
      plan: 'nats/intact-block.yaml',
    },
  },
  {
    name: 'nats-lazy-fsync',
    summary: 'a power cut loses acknowledged writes',
    plan: 'nats/power-cut.yaml',
    breaks: ['linearizable'],
    buggy: { label: 'NATS JetStream 2.12.1', install: natsServer('v2.12.1'), adapter: 'nats' },
    fixed: flushingNats,
  },
  {
    name: 'etcd-applied-twice',
    summary: 'the replicas diverge after a kill during defragmentation',
    plan: 'etcd/defragment.yaml',
    breaks: ['status-promises'],
    buggy: { label: 'etcd 3.5.1', install: etcd, adapter: 'etcd' },
    fixed: { label: 'etcd 3.4', install: etcd34, adapter: 'etcd' },
  },
  {
    name: 'etcd-empty-after-snapshot',
    summary: 'the keys of an installed snapshot are missing after a power cut',
    testCase: 'crash-in-snapshot-install',
    buggy: { label: 'etcd 3.6.17', install: etcdFromSource('v3.6.17'), adapter: 'etcd' },
    fixed: { label: 'etcd 3.4', install: etcd34, adapter: 'etcd' },
  },
  {
    name: 'etcd-unflushed-entry',
    summary: 'an acknowledged write is lost after a kill and a power cut',
    program: 'etcd/unflushed_entry.py',
    buggy: { label: 'etcd 3.5.1', install: etcd },
    fixed: { label: 'etcd 3.5.1 with its log flushed before the restart', install: etcd },
  },
  {
    name: 'etcd-serializable',
    summary: 'serializable reads are stale',
    plan: 'etcd/cut-off.yaml',
    breaks: ['linearizable'],
    buggy: {
      label: 'etcd 3.5.1 with serializable reads',
      install: etcd,
      adapter: 'examples/released/etcd/serializable.ts',
    },
    fixed: { label: 'etcd 3.5.1 with its default reads', install: etcd, adapter: 'etcd' },
  },
];
