/** Starts the node on the directory that a power cut has left, and checks that it has kept what it acknowledged. */
import type { RpcExchange } from '../../check/invariants/messages/message-index.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { Configuration } from '../../formats/history/rpc.ts';
import { clearLog, prematureWaitMs, restartWithoutLeader } from '../harness/actions.ts';
import { requestVote } from '../harness/request-vote.ts';
import { isCampaign } from '../harness/calls.ts';
import { allDelivered, allLost } from '../harness/delivery.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import { FakeLog } from '../harness/fake-log.ts';
import { crashViolation, type Harness } from '../harness/harness.ts';
import { lostInRestart } from '../harness/log-end.ts';
import * as must from '../harness/must.ts';
import { completes, ignoreNoResponse, violation } from '../harness/outcome.ts';
import { install } from '../harness/send-snapshot.ts';
import type { ChosenCrash } from './choose-crashes.ts';
import type { RecordedRun } from './record-run.ts';
import { recordingOf } from './recording-of.ts';
import { appendFiller } from './scripts.ts';

const afterCrash = 'after the power cut';

/** The harness must not have been started. */
export async function checkRecovery(harness: Harness, run: RecordedRun, crash: ChosenCrash): Promise<void> {
  await recordingOf(harness.cluster).restore(crash.directory);
  try {
    await (run.actions.length === 0 ? checkFirstStart(harness) : checkRestart(harness, run, crash));
  } catch (error) {
    // A timeout is not a witness, because a correct node may start slowly on an overloaded machine.
    if (!(error instanceof NodeStartError) || error.reason !== 'exited') throw error;
    throw crashViolation(harness.inaction, 'n1 exited during its start', error.output);
  }
}

async function checkFirstStart(harness: Harness): Promise<void> {
  await harness.start();
  await harness.electNodeAndCommit();
}

async function checkRestart(
  harness: Harness,
  run: RecordedRun,
  { moment, torn }: ChosenCrash,
): Promise<void> {
  const { log, acknowledged = new FakeLog(harness.commands.first).last } = moment;
  const terms = restoreJudge(harness, run, moment.messageCount);
  harness.peers.elect('n2', Math.max(0, ...terms), log);
  const expected = registersAfter(harness, log);
  harness.peers.deliveryFilter = allLost;
  await harness.start({ isRestart: true });

  const grants = run.moments.flatMap(({ grant, messageCount }) =>
    grant !== undefined && messageCount <= moment.messageCount ? grant.term : [],
  );
  const grantedTerm = Math.max(0, ...grants);
  await requestSecondVote(harness, grantedTerm, log);
  await must.retainEntry(harness, acknowledged, afterCrash, lostInRestart('crash-consistency'));
  mustRetainTerm(harness, grantedTerm);

  // Some peer protocols can express a membership change only after they have carried the earlier entries.
  const leader = await catchUp(harness, log, changesOf(harness, log).length > 0 ? 0 : acknowledged.index);
  // A node may append to a torn record, or to a log that its snapshot has replaced. Only its next start shows that.
  const hasWriteFault = run.record.operations.some((it) => it.kind === 'injection' && it.call === 'write');
  if (torn !== undefined || hasWriteFault || log.base.index > 0) {
    await restartWithoutLeader(harness);
    await must.retainEntry(
      harness,
      leader.log.last,
      'after a second power cut',
      lostInRestart('crash-consistency'),
    );
  }
  await checkAsLeader(harness, log, expected);
}

/** Shows the judge the messages before the power cut, and returns their terms. */
function restoreJudge({ judge }: Harness, { messages }: RecordedRun, count: number): number[] {
  const copies = new Map<RpcExchange, RpcExchange>();
  const before = messages.slice(0, count);
  for (const { exchange, response } of before) {
    const copy = copies.get(exchange) ?? judge.index.addRequest({ ...exchange, timeNs: 0 }).exchange;
    copies.set(exchange, copy);
    if (response !== undefined) judge.index.addResponse(copy, { response, timeNs: 0 });
  }
  judge.messages.restarted();
  judge.hasRestored = true;
  return before.map(({ exchange, response }) => Math.max(exchange.request.term, response?.term ?? 0));
}

/** Returns the values of x and y once the log is committed. */
function registersAfter({ commands, replayed }: Harness, log: FakeLog): ReadonlyMap<string, string | null> {
  const values = new Map(log.base.index > 0 ? commands.snapshot?.holds : []);
  for (const { term, command } of log.since(commands.first.length + 1)) {
    const write = commands.writes.find(({ entry }) => entry.command === command);
    if (write === undefined) continue;
    // Tell the harness about the write, so that it knows which ones the node may have dropped as duplicates.
    replayed.replay(term, write.key, write.value);
    values.set(write.key, write.value);
  }
  const keys = ['x', 'y'].filter((key) => !replayed.mayBeDropped(key));
  return new Map(keys.map((key) => [key, values.get(key) ?? null]));
}

/** If the node has voted in `term`, another candidate requests its vote there. The judge checks the response. */
async function requestSecondVote(harness: Harness, term: number, log: FakeLog): Promise<void> {
  const vote = harness.judge.messages.firstVoteIn(term);
  if (vote === undefined || log.last.term >= term) return;
  await requestVote(harness, vote.candidate === 'n4' ? 'n3' : 'n4', term, log.last, prematureWaitMs);
}

function mustRetainTerm({ peers }: Harness, term: number): void {
  const sent = peers.rpcsSince(0).find((call) => isCampaign(call) && call.term < term);
  if (sent !== undefined)
    throw violation(
      { sent },
      `a term of at least ${term}, in which it had granted a vote or acknowledged entries`,
      `n1 requested votes in term ${sent.term} ${afterCrash}`,
      { proves: 'crash-consistency' },
    );
}

/** A new leader commits its log and one more entry. It resends nothing up to `matchIndex`. */
async function catchUp(harness: Harness, log: FakeLog, matchIndex: number): Promise<FakeLeader> {
  const leader = appendFiller(harness.lead('n3', log));
  if (matchIndex >= log.base.index) leader.markMatched(matchIndex);
  // The snapshot is resent only if the node asks for it, because it would repair a damaged state unseen.
  else if ((await leader.sendBatch(log.base.index))?.success !== true) await install(harness, leader);
  return leader.commit();
}

/** Returns the configurations that the scripts have put into the log. */
function changesOf({ commands }: Harness, log: FakeLog): Configuration[] {
  return log.since(commands.first.length + 1).flatMap(({ configuration }) => configuration ?? []);
}

/** Only a leader shows its registers and its entries. */
async function checkAsLeader(
  harness: Harness,
  log: FakeLog,
  expected: ReadonlyMap<string, string | null>,
): Promise<void> {
  const { peers, time, judge } = harness;
  // The node must send n4 all its entries, which the judge compares with those that the node was sent.
  clearLog(harness, 'n4');
  peers.deliveryFilter = allDelivered;
  await harness.electNodeAndCommit('z', 'one');
  for (const [key, value] of expected)
    await must.readValue(harness, key, value, 'according to its committed log');
  const withinMs = harness.settings.electionMs[0];
  await completes(time.until('n4 catches up', () => peers.has('n4', log.last.index), { withinMs }));
  const config = changesOf(harness, log).at(-1);
  if (config !== undefined && (config.joint ?? null) === null)
    await must.reportVoters(harness, config.voters, 'according to its committed log');
  // A file that the interrupted snapshot has left behind must not get in the way of the next one.
  if (harness.features.includes('snapshot')) {
    await harness.client.operate('POST', '/snapshot').catch(ignoreNoResponse);
    await harness.commit('z', 'two');
  }
  judge.throwIfEntryLost(undefined);
}
