/** Finds the Raft rule that explains a failed API check, if the nodes' messages prove one. */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { ruleOfStalledWrite } from './stalled-write.ts';
import type { Exchange } from './exchange.ts';

interface Request {
  readonly from: string;
  readonly to: string;
  readonly call: Call;
  readonly isGranted: boolean;
}

function requestsIn(messages: readonly MessageLine[]): Request[] {
  const granted = new Set(
    messages.flatMap((line) =>
      're' in line && (line.answer.voteGranted ?? line.answer.success) === true ? line.re : [],
    ),
  );
  return messages.flatMap((line) => ('call' in line ? { ...line, isGranted: granted.has(line.id) } : []));
}

/** The sender counts too. */
function hasMajority(requests: readonly Request[], voters: number): boolean {
  return 2 * (new Set(requests.filter(({ isGranted }) => isGranted).map(({ to }) => to)).size + 1) > voters;
}

/** For a cluster without faults that has not agreed on a leader. */
export function ruleOfFailedElection(
  messages: readonly MessageLine[],
  voters: number,
): RaftRuleName | undefined {
  const requests = requestsIn(messages);
  if (requests.length === 0 && voters > 1) return 'voters-campaign';
  const terms = [...Map.groupBy(requests, ({ from, call }) => `${from} ${call.term}`).values()].map(
    (sent) => ({
      hasWon: hasMajority(
        sent.filter(({ call }) => call.type === 'RequestVote' && call.preVote !== true),
        voters,
      ),
      hasLed: sent.some(({ call }) => call.type === 'AppendEntries'),
    }),
  );
  if (terms.some(({ hasWon, hasLed }) => hasLed && !hasWon)) return 'elected-by-quorum';
  return terms.some(({ hasWon }) => hasWon) && !terms.some(({ hasLed }) => hasLed)
    ? 'leader-serves'
    : undefined;
}

/** @param messages those since the check began */
export function ruleOfExchange(
  { node, request, outcome }: Exchange,
  messages: readonly MessageLine[],
  voters: number,
): RaftRuleName | undefined {
  const [, value] = /^\{"value":"(\w+)"\}$/.exec(request.body ?? '') ?? [];
  if (value === undefined || outcome.kind !== 'none' || outcome.code !== 'timeout') return undefined;
  const sent = requestsIn(messages).filter(({ from }) => from === node);
  return ruleOfStalledWrite({
    value,
    appends: sent.map(({ call }) => call).filter((call) => call.type === 'AppendEntries'),
    isOnMajority: (index) =>
      hasMajority(
        sent.filter(
          ({ call }) => call.type === 'AppendEntries' && call.prevLogIndex + call.entries.length >= index,
        ),
        voters,
      ),
  });
}
