/** Compares the logs of nodes, and the entries that they called committed (Raft §5.3, §5.4). */
import { inWords, type Report } from './breach.ts';
import { judgeCommit, judgeCommitOfTerm, judgeLeadersLog } from './judge-commits.ts';
import type { TracedLeadership, LogStatement, LogMark, TracedCluster } from './traced-cluster.ts';

export function lookAtReplication(cluster: TracedCluster, report: Report): void {
  lookAtEntries(cluster, report);
  for (const mark of cluster.replacements) lookAtReplacement(mark, cluster, report);
  for (const mark of cluster.acknowledgements) lookAtAcknowledgement(mark, cluster, report);
  const highest = highestCommits(cluster.commits);
  for (const mark of cluster.commits) {
    const { inEarlierTerms, byLeaders } = highest.get(mark.term) ?? nothingCommitted;
    if (mark.isLeader) lookAtLeadersCommit(mark, inEarlierTerms, cluster, report);
    else lookAtFollowersCommit(mark, byLeaders, cluster, report);
  }
  for (const leadership of cluster.leaderships) lookAtLeadersLog(leadership, cluster, report);
}

/** The highest commit index of any node before a term, and of any leader up to and including it. */
const nothingCommitted = { inEarlierTerms: -1, byLeaders: -1 };

/** By term. */
function highestCommits(commits: readonly LogMark[]): ReadonlyMap<number, typeof nothingCommitted> {
  const highest = new Map<number, typeof nothingCommitted>();
  let { inEarlierTerms, byLeaders } = nothingCommitted;
  for (const [term, marks] of [...Map.groupBy(commits, (mark) => mark.term)].toSorted(([a], [b]) => a - b)) {
    for (const { index, isLeader } of marks) if (isLeader) byLeaders = Math.max(byLeaders, index);
    highest.set(term, { inEarlierTerms, byLeaders });
    for (const { index } of marks) inEarlierTerms = Math.max(inEarlierTerms, index);
  }
  return highest;
}

function lookAtEntries(cluster: TracedCluster, report: Report): void {
  for (const [one, other] of cluster.unequal) {
    const { entry } = other;
    const leader = cluster.leaderOf(entry.term)?.node;
    // The leader of its term knows the entry and the one before it.
    const [right, wrong] = other.node === leader ? [other, one] : [one, other];
    const term = Math.min(other.term, one.term);
    const proof = [right, wrong];
    if (right.command === wrong.command) {
      const says = `appended ${inWords(entry)} after an entry of term ${wrong.follows}, and ${right.node} has it after one of term ${right.follows}`;
      report({ rule: 'agrees-before-appending', says }, { node: wrong.node, term }, proof);
    } else {
      const says = `and ${wrong.node} have different commands in ${inWords(entry)}`;
      report({ rule: 'log-matching', says }, { node: right.node, term }, proof);
    }
  }
  for (const [one, other] of cluster.torn) {
    const says = `and ${other.node} applied different commands at one index`;
    const term = Math.max(one.term, other.term);
    report({ rule: 'committed-never-changes', says }, { node: one.node, term }, [one, other]);
  }
}

/** The leader of that term, if its log certainly has an entry of another term there. */
function differingLeader(
  { term, index, entryTerm }: LogStatement,
  cluster: TracedCluster,
): { readonly leader: TracedLeadership; readonly wanted: number; readonly entryTerm: number } | undefined {
  const leader = cluster.leaderOf(term);
  // A leader adds only entries of its own term.
  const wanted = index > (leader?.log.lastIndex ?? Infinity) ? term : leader?.log.termAt(index);
  if (leader === undefined || wanted === undefined || entryTerm === undefined) return undefined;
  return entryTerm === wanted ? undefined : { leader, wanted, entryTerm };
}

/** A leader sends only entries of its own log. */
function lookAtReplacement(mark: LogStatement, cluster: TracedCluster, report: Report): void {
  const differing = differingLeader(mark, cluster);
  if (differing === undefined) return;
  const { term, index } = mark;
  const { leader, wanted, entryTerm } = differing;
  if (entryTerm === term) {
    const says = `got entry ${index} as one of term ${term} from ${leader.node}, which led that term and has one of term ${wanted} there`;
    report({ rule: 'entries-keep-term', says }, mark, [leader, mark]);
    return;
  }
  const says = `deleted entries in term ${term} for ${inWords({ index, term: entryTerm })}, where ${leader.node}, which led that term, has one of term ${wanted}`;
  report({ rule: 'earlier-terms-ignored', says }, mark, [leader, mark]);
}

function lookAtAcknowledgement(mark: LogMark, cluster: TracedCluster, report: Report): void {
  const { term, index } = mark;
  const differing = differingLeader(mark, cluster);
  if (differing === undefined) return;
  const { leader, wanted, entryTerm } = differing;
  const says = `told ${leader.node} in term ${term} that their logs match up to ${index}: it had ${inWords({ index, term: entryTerm })} there, and ${leader.node} one of term ${wanted}`;
  report({ rule: 'acknowledges-the-leaders', says }, mark, [leader, mark]);
}

function lookAtLeadersCommit(
  mark: LogMark,
  inEarlierTerms: number,
  cluster: TracedCluster,
  report: Report,
): void {
  const { term, index, entryTerm = 0, voting, before } = mark;
  const entry = { index, term: entryTerm };
  if (entryTerm < term) {
    // An earlier leader may have committed it.
    if (inEarlierTerms >= index) return;
    report(judgeCommitOfTerm(term, entry), mark, [mark]);
    return;
  }
  const votings = before === undefined ? [voting] : [voting, before];
  const hasIt = (voter: string): boolean => cluster.held(voter, term) >= index;
  report(judgeCommit(entry, votings, hasIt, 'had in that term'), mark, [mark]);
}

function lookAtFollowersCommit(
  mark: LogMark,
  byLeaders: number,
  cluster: TracedCluster,
  report: Report,
): void {
  const { term, index } = mark;
  const rule = 'follower-commit';
  // A leader tells that something is committed before it tells its followers. The first configuration needs
  // none.
  const isKnown = term === 0 || byLeaders >= index;
  if (!isKnown) {
    const says = `called entries up to ${index} committed in term ${term}, and no leader ever had`;
    report({ rule, says }, mark, [mark]);
    return;
  }
  const differing = differingLeader(mark, cluster);
  if (differing === undefined) return;
  const { leader, wanted, entryTerm } = differing;
  const says = `committed ${inWords({ index, term: entryTerm })} in term ${term}, whose leader ${leader.node} has an entry of term ${wanted} there`;
  report({ rule, says }, mark, [leader, mark]);
}

function lookAtLeadersLog(leadership: TracedLeadership, { commits }: TracedCluster, report: Report): void {
  for (const commit of commits) {
    const broken = judgeLeadersLog(leadership, commit);
    if (broken === undefined) continue;
    report(broken, leadership, [commit, leadership]);
    return;
  }
}
