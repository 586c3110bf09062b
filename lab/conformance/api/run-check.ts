/** Runs one check, and converts its outcome into a result. */
import { concludeCheck } from '../../check/check-result.ts';
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import { within } from '../../cluster/within.ts';
import { nothingToFix } from '../../support/check-outcome.ts';
import { describeCrash } from './describe-crash.ts';
import type { ApiCheck, ExaminedCounts } from './check.ts';
import { featuresIn, isFromAdapter, jsonObjectOf, type Exchange } from './exchange.ts';
import { isUnknown, problemTypeOf } from './expectations.ts';
import type { ApiFailure, ApiResult } from './api-result.ts';
import { Mismatch, SkipError } from './mismatch.ts';
import type { ExaminedNodes } from './examined-nodes.ts';
import { wordedForStores } from './store-wording.ts';
import { describePeerMessages } from './peer-messages.ts';
import { ruleOfStalledExchange } from './stalled-write.ts';

/**
 * How long to wait for the exit event of a node that has stopped responding. Its connections close before the
 * event arrives.
 */
const exitNoticeMs = 1_000;

/** Runs a check. The check also fails if a node exits or stops responding while it runs. */
export async function runCheck(nodes: ExaminedNodes, check: ApiCheck): Promise<ApiResult> {
  const result = await checkAndWatchNodes(
    nodes,
    nodes.guarantees.usesLabProtocols ? check : wordedForStores(check),
  );
  if (nodes.cluster.hasAdapter === true) return referringToAdapter(result);
  const design = result.outcome === 'failed' ? unsupportedDesignIn(result.output ?? '') : undefined;
  if (design === undefined) return result;
  return untriedResult(check, new SkipError('unmapped', design.message, design.remedy));
}

/** Sends the reader to the manual of adapters instead of the contract. */
function referringToAdapter(result: ApiResult): ApiResult {
  if (result.outcome === 'failed') return { ...result, hasAdapter: true };
  if (result.outcome === 'skipped' && [remedies.feature, remedies.unreported].includes(result.remedy))
    return { ...result, remedy: 'That is optional (docs/reference/yaml-adapter.md).' };
  return result;
}

async function checkAndWatchNodes(nodes: ExaminedNodes, check: ApiCheck): Promise<ApiResult> {
  const { records } = nodes;
  const result = await attemptCheck(nodes, check);
  if (result.outcome === 'inconclusive' && records.newExit === undefined) return result;
  // A node counts as unresponsive only if it misses two polls, because an overloaded machine can delay a
  // response.
  const [unresponsive] = await nodes.unresponsive(await nodes.unresponsive());
  if (unresponsive !== undefined)
    await nodes.eventually(exitNoticeMs, () => Promise.resolve(records.newExit));
  const exit = records.newExit;
  records.exitsReported = records.exits.length;
  if (exit !== undefined) {
    const how = exit.signal === null ? `with code ${exit.code}` : `on signal ${exit.signal}`;
    return {
      ...nodeFailure(check, result, nodes, `${exit.node} exited ${how}`, exit.output),
      summary: describeCrash(exit.node, exit.output) ?? `${exit.node} exited ${how} during this check`,
      hasExited: true,
    };
  }
  if (unresponsive === undefined) return withMalformedMessage(result, nodes);
  const output = await nodes.cluster.output(unresponsive);
  const event = `${unresponsive} stopped responding${nodes.guarantees.usesLabProtocols ? ' to GET /status' : ''}`;
  return nodeFailure(check, result, nodes, event, output);
}

/** A malformed message fails no check by itself, because a node may have RPCs of its own. */
function withMalformedMessage(result: ApiResult, { cluster }: ExaminedNodes): ApiResult {
  const malformed = cluster.peerTraffic?.().malformed;
  if (result.outcome !== 'failed' || result.output !== undefined || malformed === undefined) return result;
  return { ...result, provenRule: undefined, summary: `${malformed}; ${result.summary ?? result.seen}` };
}

const remedies: Readonly<Record<SkipError['skipCause'], string>> = {
  feature: 'The feature is optional. To test it, implement it and list it in /status.',
  unreported: 'The fields are optional. To test them, report them in /status.',
  'earlier-failure': 'Fix the earlier failure first, and run the checks again.',
  machine: 'Run the nodes as processes (--cmd with --cluster process).',
  'no-evidence': nothingToFix,
  unmapped: 'This is a limit of the lab (docs/test/course-code.md).',
  lab: 'This is not a problem with the node. Run the checks again.',
  overload: 'This is not a problem with the node.',
};

export function untriedResult(check: ApiCheck, { skipCause: cause, message, remedy }: SkipError): ApiResult {
  const untried = { ...checkInfo(check), reason: message, remedy: remedy ?? remedies[cause] };
  if (cause === 'unmapped') return { ...untried, outcome: 'inconclusive', cause: 'lab', isUnmapped: true };
  return cause === 'lab' || cause === 'overload'
    ? { ...untried, outcome: 'inconclusive', cause }
    : { ...untried, outcome: 'skipped', cause };
}

/**
 * The maximum number of attempts at a check whose failure is only a suspicion. On an overloaded machine or
 * during an election, a correct node may time out, report an unknown outcome, or reject a change for now.
 */
const triesMax = 3;

async function attemptCheck(
  nodes: ExaminedNodes,
  check: ApiCheck,
  tries = 1,
  since = nodes.cluster.peerTraffic?.().messages.length,
): Promise<ApiResult> {
  const { feature } = check;
  nodes.records.beginCheck();
  try {
    if (feature !== undefined && !featuresIn(await nodes.statuses()).includes(feature)) {
      return untriedResult(
        check,
        new SkipError(
          'feature',
          `${nodes.cluster.hasAdapter === true ? 'the adapter lacks' : 'not all nodes list'} the feature ${feature}`,
        ),
      );
    }
    const before = nodes.records.responses;
    const evidence = await withinLimit(nodes, check);
    const { counts, skipReason = 'no node responded' } = evidence ?? {
      counts: { responses: nodes.records.responses - before },
    };
    const ifNothing = { reason: skipReason, remedy: remedies['no-evidence'] };
    return { ...checkInfo(check), ...concludeCheck(check.name, counts, ifNothing) };
  } catch (error) {
    if (!(error instanceof Mismatch)) return untriedResult(check, SkipError.from(error));
    const last = error.exchanges.at(-1);
    const type = last && problemTypeOf(last);
    if (last !== undefined && type === 'method-not-allowed' && isFromAdapter(last))
      return untriedResult(
        check,
        new SkipError('no-evidence', 'the adapter does not support this operation'),
      );
    const isDecided = isDecidedBy(error.wrongData, nodes);
    const isSuspicion =
      (last !== undefined && isUnknown(last)) ||
      type === 'change-in-progress' ||
      nodes.records.hasPendingWrite;
    const mayRepeat = !isDecided && isSuspicion && tries < triesMax && nodes.records.newExit === undefined;
    if (mayRepeat) return attemptCheck(nodes, check, tries + 1, since);
    const messages = nodes.cluster.peerTraffic?.().messages.slice(since);
    const provenRule = last && messages && ruleOfStalledExchange(last, messages, nodes.names);
    const peerMessages = last && messages && isUnknown(last) ? describePeerMessages(last.node, messages) : [];
    return {
      ...failed(check, error),
      ...(isDecided && { isDecided }),
      ...(provenRule && { provenRule }),
      ...(peerMessages.length > 0 && { peerMessages }),
    };
  }
}

/** A write of unknown outcome may give its own register another value at any time, but cannot remove one. */
function isDecidedBy(wrongData: Exchange | undefined, { records }: ExaminedNodes): boolean {
  if (wrongData === undefined) return false;
  return jsonObjectOf(wrongData)?.value === null || !records.possibleWrites(wrongData).some(isUnknown);
}

/**
 * Runs a check with an overall timeout. This is only a safety net, since every wait in a check has its own
 * timeout.
 */
async function withinLimit(nodes: ExaminedNodes, check: ApiCheck): Promise<ExaminedCounts | undefined> {
  const { checkMs } = nodes.limits;
  const run = async () => ({ counts: await check.run(nodes) });
  const ended = await within(nodes.cluster.clock, run(), checkMs);
  if (ended === undefined) throw new SkipError('lab', `${check.name} did not finish within ${checkMs} ms`);
  return typeof ended.counts === 'object' ? ended.counts : undefined;
}

/**
 * Returns a failure for a node that exited or stopped responding. If the check had already failed, both
 * causes are reported.
 */
function nodeFailure(
  check: ApiCheck,
  result: ApiResult,
  nodes: ExaminedNodes,
  event: string,
  output: string,
): ApiFailure {
  const hint = 'A node must not crash or hang, whatever a client or a peer sends.';
  const seen = `${event} during this check`;
  if (result.outcome === 'failed')
    return {
      ...result,
      seen: `${seen}; also, ${result.seen}`,
      summary: seen,
      hint,
      output,
      provenRule: undefined,
    };
  const expected = 'every node to keep running and responding';
  return failed(check, new Mismatch(expected, seen, nodes.records.latestOfCheck, { hint, output }));
}

function failed(check: ApiCheck, { expected, seen, exchanges, overrides }: Mismatch): ApiFailure {
  return {
    ...checkInfo(check),
    outcome: 'failed',
    concern: 'safety',
    expected,
    seen,
    evidence: [{ summary: seen, events: [...exchanges.keys()], exchanges }],
    hint: check.hint,
    ...overrides,
  };
}

const checkInfo = ({ name, says, section }: ApiCheck) => ({
  name,
  says,
  link: `docs/reference/contract.md#${section}`,
});
