/** Finds why a healed cluster keeps exchanging the same messages. */
import { isCompacted, type CourseRun, type Turn } from './course-run.ts';
import { atLastCondition, atResponse, inHandler, type Misstep } from './misstep.ts';

/** A request that has had the same response this often is no longer part of an ordinary repair. */
const repeatsMin = 3;

/** Returns the key of a rejection or of a response to a snapshot, either of which calls for another request. */
function setbackIn({ node, received, term }: Turn): string | undefined {
  const request = received?.to;
  if (request?.term !== term || (received?.success !== false && request.type !== 'InstallSnapshot'))
    return undefined;
  return JSON.stringify([node, term, request.peer, request.prevLogIndex, request.lastIncludedIndex]);
}

/** Blames a follower that rejects what it has, and otherwise the leader that does not change its request. */
export function repeatedSetback(run: CourseRun): Misstep | undefined {
  const turn = run.turns.findLast((each) => setbackIn(each) !== undefined);
  const request = turn?.received?.to;
  if (turn === undefined || request === undefined) return undefined;
  if (run.turns.filter((each) => setbackIn(each) === setbackIn(turn)).length < repeatsMin) return undefined;
  const { peer, type, prevLogIndex = NaN, prevLogTerm, lastIncludedIndex } = request;
  const rejection = run.turnsOf(peer, turn).findLast(({ response }) => response?.success === false);
  const isMatch = (each: Turn): boolean =>
    isCompacted(each, prevLogIndex) ||
    each.log.some(({ index, term }) => index === prevLogIndex && term === prevLogTerm);
  if (rejection !== undefined && isMatch(rejection))
    return inHandler(
      rejection,
      run,
      `kept rejecting AppendEntries after entry ${prevLogIndex}, which it has`,
    );
  const did =
    type === 'InstallSnapshot'
      ? `kept sending ${peer} the snapshot of index ${lastIncludedIndex}, after this response`
      : `kept sending ${peer} AppendEntries after entry ${prevLogIndex}, despite this rejection`;
  const next = turn.writes.findLast(({ path }) => path.some((name) => /next/i.test(name)));
  return atResponse(turn, run, next?.at, did) ?? atLastCondition(turn, run, did);
}
