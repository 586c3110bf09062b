/**
 * The crash-point test cases (docs/reference/crash-points.md). Each records the node's file operations during some
 * scripts. `fixture/run-crash-case.ts` then restarts the node on the directories that a power cut could leave.
 */
import { afterRestart } from '../harness/actions.ts';
import type { CrashPlan } from '../harness/crash-plan.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { recordRun } from './record-run.ts';
import * as scripts from './scripts.ts';

type Details = Omit<CaseDefinitions[string], 'rule' | 'run'>;

/**
 * The crash-point test cases have a rule of their own and cite no section, so that a rubric includes them
 * only if it names them.
 */
function crashCase(crashPlan: CrashPlan, details: Details): CaseDefinitions[string] {
  return {
    rule: 'crash-consistency',
    ...details,
    cluster: { ...details.cluster, powerCuts: true },
    failsDisk: true,
    crashPlan,
    async run(harness) {
      await recordRun(harness, crashPlan.scripts);
    },
  };
}

const withSnapshots = { needs: ['snapshot'], cluster: { snapshotEntries: scripts.snapshotEntries } } as const;
/** Test cases with votes must request a second vote before the restarted node starts an election. */
const withVotes = { cluster: afterRestart } as const;
const ioErrors = ['failed-write', 'short-write', 'failed-flush'] as const;
/** The faults of the last script are tried first. */
const logScripts = [scripts.vote, scripts.truncate, scripts.append];

export const crashPoints: CaseDefinitions = {
  // An operator can empty the directory of a node that has promised nothing yet, so this is only advice.
  'crash-in-first-start': crashCase(
    { scripts: [] },
    {
      part: 'persistence',
      says: 'A node starts again after a power cut at any point of its first start.',
      reports: ['etcd-io/etcd#16596, 2023'],
      isAdvice: true,
      excusesExit: true,
    },
  ),
  'crash-in-vote': crashCase(
    { scripts: [scripts.vote] },
    {
      part: 'persistence',
      says: 'A power cut at any point of a vote loses no granted vote and no entry.',
      reports: ['hashicorp/raft#661, 2025'],
      ...withVotes,
    },
  ),
  'crash-in-append': crashCase(
    { scripts: [scripts.append] },
    {
      part: 'persistence',
      says: 'A power cut at any point of an append loses no acknowledged entry.',
      reports: ['uwplse/verdi#38, 2016', 'neo4j/neo4j#8726, 2017'],
    },
  ),
  'crash-in-truncation': crashCase(
    { scripts: [scripts.truncate] },
    {
      part: 'persistence',
      says: 'A power cut while a follower replaces conflicting entries loses none of the other entries.',
      reports: ['prisma-risk/tsoracle#260, 2026'],
    },
  ),
  'crash-in-compaction': crashCase(
    { scripts: [scripts.firstCompaction, scripts.laterCompaction] },
    {
      part: 'snapshots',
      says: 'A power cut at any point of a compaction loses no acknowledged entry.',
      reports: ['uwplse/verdi#39, 2016', 'nats-io/nats-server#8425, 2026'],
      ...withSnapshots,
    },
  ),
  'crash-in-snapshot-install': crashCase(
    { scripts: [scripts.installSnapshot] },
    {
      part: 'snapshots',
      says: 'A power cut while a follower installs a snapshot leaves it with either its old state or the new one.',
      reports: ['etcd-io/etcd#10219, 2018'],
      ...withSnapshots,
    },
  ),
  'crash-in-membership-change': crashCase(
    { scripts: [scripts.removeMember] },
    {
      part: 'membership',
      says: 'After a power cut at any point of a membership change, a node uses the configuration in its log.',
      needs: ['membership'],
    },
  ),
  'kill-before-flush': crashCase(
    { scripts: logScripts, faults: ['kill-before-flush'] },
    {
      part: 'persistence',
      says: 'A node that was killed between a write and its flush flushes that write before it acknowledges it.',
      ...withVotes,
    },
  ),
  'one-write-fails': crashCase(
    { scripts: logScripts, faults: ['failed-write'] },
    {
      part: 'persistence',
      says: 'If one write fails, a node may exit, but keeps what it has acknowledged.',
      reports: ['canonical/raft#466, 2023'],
      ...withVotes,
    },
  ),
  'one-write-is-short': crashCase(
    { scripts: logScripts, faults: ['short-write'] },
    {
      part: 'persistence',
      says: 'If one write stores only some of its bytes, a node may exit, but keeps what it has acknowledged.',
      ...withVotes,
    },
  ),
  'one-write-fails-part-way': crashCase(
    { scripts: logScripts, faults: ['partial-write'] },
    {
      part: 'persistence',
      says: 'If the disk fills up during one write, a node may exit, but keeps what it has acknowledged.',
      reports: ['hashicorp/raft-wal#32, 2023'],
      ...withVotes,
    },
  ),
  'one-flush-fails': crashCase(
    { scripts: logScripts, faults: ['failed-flush'] },
    {
      part: 'persistence',
      says: 'If one flush fails, a node may exit, but keeps what it has acknowledged.',
      reports: ['cockroachdb/cockroach#37102, 2019', 'rostamlabs/rostam#94, 2026'],
      ...withVotes,
    },
  ),
  'io-error-in-compaction': crashCase(
    { scripts: [scripts.firstCompaction], faults: ioErrors },
    {
      part: 'snapshots',
      says: 'If one write or flush of a compaction goes wrong, a node may exit, but keeps what it has acknowledged.',
      ...withSnapshots,
    },
  ),
  'io-error-in-snapshot-install': crashCase(
    { scripts: [scripts.installSnapshot], faults: ioErrors },
    {
      part: 'snapshots',
      says: 'If one write or flush of a received snapshot goes wrong, a node may exit, but keeps what it has acknowledged.',
      ...withSnapshots,
    },
  ),
};
