/** Public bug reports of other Raft implementations, each in the form "etcd-io/etcd#13951, 2022". */
import type { RaftRuleName } from './rules.ts';

/** At most three for a rule, each from a different project. A test case lists the reports of its own situation. */
const reportsByRule: Readonly<Partial<Record<RaftRuleName, readonly string[]>>> = {
  'term-remembered': ['wenweihu86/raft-java#57, 2025', 'NodeDB-Lab/nodedb#161, 2026'],
  'votes-remembered': [
    'NodeDB-Lab/nodedb#161, 2026',
    'vesoft-inc/nebula#3415, 2021',
    'wenweihu86/raft-java#57, 2025',
  ],
  'log-remembered': ['robustmq/robustmq#2039, 2026', 'apache/iotdb#3930, 2021', 'etcd-io/etcd#22442, 2026'],
  'snapshot-remembered': ['matrixorigin/matrixcube#488, 2021', 'CurvineIO/curvine#1551, 2026'],
  'durable-before-said': [
    'robustmq/robustmq#2039, 2026',
    'cloud-software-foundation/c5#263, 2014',
    'yugabyte/yugabyte-db#32875, 2026',
  ],
  'crash-consistency': [
    'hashicorp/raft#661, 2025',
    'neo4j/neo4j#8726, 2017',
    'prisma-risk/tsoracle#260, 2026',
  ],
  'terms-grow': ['jgroups-extras/jgroups-raft#23, 2015'],
  'earlier-terms-ignored': [
    'vesoft-inc/nebula#685, 2019',
    'resetius/miniraft-cpp#28, 2026',
    'akiradeveloper/sorock#485, 2025',
  ],
  'one-vote-a-term': [
    'vesoft-inc/nebula#2405, 2020',
    'etcd-io/etcd#2461, 2015',
    'camunda/camunda#5356, 2020',
  ],
  'vote-repeated': ['butaneprotocol/oracles#18, 2024'],
  'votes-for-newer-logs': [
    'ktoso/akka-raft#51, 2015',
    'hashicorp/raft#94, 2016',
    'lerna-stack/akka-entity-replication#125, 2022',
  ],
  'votes-answered': ['tikv/raft-rs#57, 2018'],
  'leader-defended': [
    'redpanda-data/redpanda#31547, 2026',
    'logcabin/logcabin#56, 2014',
    'etcd-io/etcd#9333, 2018',
  ],
  'voters-campaign': [
    'hashicorp/raft#609, 2024',
    'ktoso/akka-raft#31, 2015',
    'databendlabs/openraft#1796, 2026',
  ],
  'candidates-follow': ['goraft/raft#53, 2013', 'adjoint-io/raft#121, 2019', 'vesoft-inc/nebula#1769, 2020'],
  'tells-its-log': ['microsoft/CCF#519, 2019', 'RedisLabs/raft#14, 2021'],
  'elected-by-quorum': [
    'xnnyygn/xraft#27, 2022',
    'andreev-io/little-raft#44, 2025',
    'ktoso/akka-raft#45, 2015',
  ],
  'steps-down': ['nats-io/nats-server#5714, 2024', 'uwplse/verdi-raft#29, 2016'],
  'leader-has-quorum': ['moby/swarmkit#1341, 2016', 'databendlabs/openraft#2080, 2026'],
  'retries-calls': ['dgraph-io/dgraph#2707, 2018', 'sofastack/sofa-jraft#385, 2019', 'baidu/braft#292, 2021'],
  'agrees-before-appending': ['ktoso/akka-raft#32, 2015', 'cloud-software-foundation/c5#43, 2014'],
  'truncates-conflicts-only': [
    'hashicorp/raft#113, 2016',
    'willemt/raft#37, 2017',
    'vesoft-inc/nebula#2483, 2021',
  ],
  'log-matching': [
    'cockroachdb/cockroach#36360, 2019',
    'mgodave/barge#74, 2014',
    'camunda/camunda#5360, 2020',
  ],
  'acknowledges-the-leaders': ['apache/ratis#1519, 2026'],
  'goes-back-to-agreement': [
    'etcd-io/etcd#1366, 2014',
    'matrixarkai/TemporalStore#114, 2026',
    'camunda/camunda#9820, 2022',
  ],
  'commits-own-term': [
    'logcabin/logcabin#44, 2013',
    'canonical/raft#220, 2021',
    'async-raft/async-raft#108, 2021',
  ],
  'committed-on-quorum': ['goraft/raft#118, 2013', 'apache/ratis#1519, 2026', 'camunda/camunda#57387, 2026'],
  'answered-when-committed': [
    'MartinKalema/horizontal-scaling-convex#100, 2026',
    'kurrent-io/KurrentDB#3472, 2022',
  ],
  'commits-what-quorum-holds': ['ben-ng/gaggle#15, 2017'],
  'dials-again': ['ArcadeData/arcadedb#5346, 2026'],
  'follower-commit': ['atomix/copycat#265, 2017', 'rabbitmq/ra#508, 2025', 'scylladb/scylladb#9965, 2022'],
  'leader-completeness': ['openmessaging/dledger#305, 2023'],
  'applied-in-order': ['MartinKalema/horizontal-scaling-convex#144, 2026', 'ArcadeData/arcadedb#4790, 2026'],
  'retries-once': ['rabbitmq/khepri#250, 2024', 'atomix/atomix#1044, 2019', 'CurvineIO/curvine#676, 2026'],
  'no-means-never': ['RedisLabs/redisraft#23, 2020', 'databendlabs/openraft#2095, 2026'],
  'clients-answered': [
    'allengeorge/libraft#5, 2013',
    'etcd-io/etcd#5214, 2016',
    'camunda/camunda#42720, 2025',
  ],
  'leader-serves': ['atomix/atomix#466, 2018', 'etcd-io/etcd#10589, 2019', 'butaneprotocol/oracles#18, 2024'],
  'reads-need-round': [
    'hashicorp/consul#54, 2014',
    'deventlab/d-engine#381, 2026',
    'atomix/copycat#155, 2016',
  ],
  'reads-need-own-term': ['etcd-io/etcd#7331, 2017', 'erikgrinaker/toydb#35, 2020', 'tikv/tikv#6340, 2019'],
  'reads-wait-for-applying': ['atomix/copycat#217, 2016'],
  'snapshots-are-whole': [
    'ArcadeData/arcadedb#5356, 2026',
    'moby/swarmkit#238, 2016',
    'jgroups-extras/jgroups-raft#301, 2024',
  ],
  'snapshot-sent': ['atomix/atomix#1028, 2019'],
  'installs-news': [
    'jgroups-extras/jgroups-raft#103, 2022',
    'camunda/camunda#10202, 2022',
    'lerna-stack/akka-entity-replication#133, 2022',
  ],
  'waits-to-be-added': ['eBay/NuRaft#78, 2019'],
  'latest-configuration': [
    'camunda/camunda#57393, 2026',
    'canonical/raft#250, 2021',
    'andy-yx-chen/jraft#1, 2016',
  ],
  'changes-need-own-term': ['atomix/copycat#23, 2015'],
  'one-change-at-a-time': ['valkey-io/valkey#3926, 2026'],
  'promotes-caught-up': ['RedisLabs/redisraft#125, 2021'],
  'joint-ends': ['etcd-io/etcd#12136, 2020'],
  'removed-leader-leaves': ['etcd-io/etcd#11038, 2019'],
  'done-when-said': ['RedisLabs/redisraft#265, 2022', 'nats-io/nats-server#7561, 2025'],
  'transfer-starts-election': ['baidu/braft#262, 2021', 'canonical/raft#203, 2021'],
  'transfer-to-voter': ['tikv/raft-rs#164, 2019', 'hashicorp/raft#398, 2020'],
  'transfer-to-whole-log': ['hashicorp/raft#487, 2022', 'redpanda-data/redpanda#2606, 2021'],
};

export function reportsOfRule(rule: RaftRuleName): readonly string[] {
  return reportsByRule[rule] ?? [];
}

/**
 * Returns text such as "etcd had this bug in 2022 (etcd-io/etcd#13951), hashicorp/raft in 2016
 * (hashicorp/raft#94)".
 */
export function describeReports(reports: readonly string[]): string {
  return reports
    .map((report, at) => {
      const { issue, project, year } = partsOf(report);
      return `${project}${at === 0 ? ' had this bug' : ''} in ${year} (${issue})`;
    })
    .join(', ');
}

/** Returns the bug reports as Markdown links. */
export function reportsInMarkdown(reports: readonly string[]): string {
  return reports
    .map((report) => {
      const { issue, project, year } = partsOf(report);
      return `[${project} ${year}](https://github.com/${issue.replace('#', '/issues/')})`;
    })
    .join(', ');
}

function partsOf(report: string): Record<'issue' | 'project' | 'year', string> {
  const [issue = '', year = ''] = report.split(', ');
  const [repository = ''] = issue.split('#');
  const [, name = ''] = repository.split('/');
  // Many repositories are named "raft", so such a project is shown with its owner: "hashicorp/raft".
  return { issue, project: name === 'raft' ? repository : name, year };
}
