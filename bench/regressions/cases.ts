/** The regressions. README.md describes each. */
import { etcd, etcdFromSource, natsServer } from '../../examples/released/install.ts';
import { etcdAdapter, hashicorp, pysyncobj, server, type Build } from './builds.ts';

export interface Case {
  readonly name: string;
  readonly buggy?: Build | undefined;
  readonly fixed?: Build | undefined;
  /** A finding counts only if its run failed one of these properties. By default, every finding counts. */
  readonly breaks?: readonly string[];
  /** A finding counts only if a node's log in its run also matches this. */
  readonly logs?: RegExp;
  /** The file in `stores` with the expected failures of both versions. */
  readonly expected?: string;
}

const hashicorpStall = {
  breaks: ['available', 'recovers', 'converges', 'every-voter-counts'],
  expected: 'hashicorp-expected.yaml',
};
const survivesPartial = { survivesPartialPartitions: true };
/** Before 1.3.7, a failed transfer stalls hashicorp/raft too. */
const withoutTransfers = { ...survivesPartial, transfer: undefined };
/** Both versions with pre-votes stall if a voter has missed the addition of others. */
const withoutChanges = { ...survivesPartial, members: undefined };
/** Before 0.3.17, a restart of PySyncObj loses writes. */
const withoutKills = { durability: 'none' };

export const cases: readonly Case[] = [
  {
    name: 'raft-failed-transfer',
    buggy: hashicorp('v1.3.6'),
    fixed: hashicorp('v1.3.7'),
    ...hashicorpStall,
    logs: /leadership transfer in progress/,
  },
  {
    name: 'raft-lease-counts-learners',
    buggy: hashicorp('v1.1.0', withoutTransfers),
    fixed: hashicorp('v1.1.1', withoutTransfers),
    ...hashicorpStall,
    logs: /AddNonvoter/,
  },
  {
    name: 'raft-pre-vote',
    buggy: hashicorp('v1.7.0', withoutChanges),
    fixed: hashicorp('v1.7.1', withoutChanges),
    ...hashicorpStall,
  },
  {
    name: 'pysyncobj-earlier-term',
    buggy: pysyncobj('0.3.11', withoutKills),
    fixed: pysyncobj('0.3.12', withoutKills),
    breaks: ['linearizable'],
    expected: 'pysyncobj-expected.yaml',
  },
  {
    name: 'pysyncobj-lost-writes',
    buggy: pysyncobj('0.3.15'),
    fixed: pysyncobj('0.3.17'),
    breaks: ['linearizable'],
    expected: 'pysyncobj-expected.yaml',
  },
  {
    name: 'etcd-stale-read-index',
    buggy: server(etcdAdapter, etcdFromSource('v3.6.8')),
    fixed: server(etcdAdapter, etcdFromSource('v3.6.12')),
    breaks: ['linearizable'],
  },
  {
    name: 'etcd-applied-twice',
    buggy: server(etcdAdapter, etcd),
    fixed: server(etcdAdapter, etcdFromSource('v3.6.8')),
    breaks: ['status-promises'],
    logs: /defragment/,
    expected: 'etcd-expected.yaml',
  },
  {
    name: 'nats-two-swaps',
    buggy: server('nats', natsServer('v2.9.10')),
    fixed: server('nats', natsServer('v2.10.29')),
    breaks: ['linearizable'],
    expected: 'nats-expected.yaml',
  },
];
