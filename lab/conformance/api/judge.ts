/** Tries one check on a node and words the finding. */
import { conclude } from '../../support/check-outcome.ts';
import type { Check, Evidence } from './check.ts';
import { featuresIn } from './exchange.ts';
import { problemTypeOf } from './expectations.ts';
import type { FailedCheck, CheckFinding, NotTriedCause, UntriedCheck } from './finding.ts';
import { Mismatch, NotTriedError } from './mismatch.ts';
import type { ExaminedNodes } from './examined-nodes.ts';

/** How long the cluster may take to report that a node has ended, after the node stopped answering. */
const exitNoticeMs = 1_000;

/** A node that ends or falls silent during a check fails it, even if the check itself found nothing. */
export async function judge(nodes: ExaminedNodes, check: Check): Promise<CheckFinding> {
  const exitsBefore = nodes.records.exits.length;
  const finding = await judgeAlone(nodes, check);
  if (finding.outcome === 'not-tried' && finding.cause === 'lab') return finding;
  // Asked twice: a busy machine may keep a node from answering for a while.
  const [silent] = await nodes.silent(await nodes.silent());
  if (silent !== undefined)
    await nodes.eventually(exitNoticeMs, () => Promise.resolve(nodes.records.exits.length > exitsBefore));
  const exit = nodes.records.exits[exitsBefore];
  if (exit !== undefined) {
    const how = exit.signal === null ? `with exit code ${exit.code}` : `by ${exit.signal}`;
    return blame(check, finding, nodes, `${exit.node} ended ${how}`, exit.output);
  }
  if (silent === undefined) return finding;
  const output = await nodes.cluster.output(silent);
  return blame(check, finding, nodes, `${silent} no longer answers GET /status`, output);
}

const remedies: Readonly<Record<NotTriedCause, string>> = {
  feature: 'The feature is optional: implement it and list it in /status.',
  unreported: 'The fields are optional: report them in /status.',
  'earlier-failure': 'Fix that first, and run the doctor again.',
  impossible: 'Run the nodes as processes or in containers.',
  'no-evidence': 'There is nothing to fix if the other checks pass.',
  lab: 'Run the doctor again; this says nothing about the node.',
};

export function notTried(check: Check, { why, message }: NotTriedError): UntriedCheck {
  return { ...point(check), outcome: 'not-tried', cause: why, reason: message, remedy: remedies[why] };
}

/** How often a check is tried while a node answers `maybe`: a busy machine is reason enough for that. */
const triesMax = 3;

async function judgeAlone(nodes: ExaminedNodes, check: Check, tries = 1): Promise<CheckFinding> {
  const { feature } = check;
  nodes.records.beginCheck();
  try {
    if (feature !== undefined && !featuresIn(await nodes.statuses()).includes(feature)) {
      return notTried(check, new NotTriedError('feature', `not all nodes list the feature ${feature}`));
    }
    const before = nodes.records.responses;
    const own = await withinLimit(nodes, check);
    const { counts, ifNone = 'no node responded' } = own ?? {
      counts: { responses: nodes.records.responses - before },
    };
    const outcome = conclude(counts, { reason: ifNone, remedy: remedies['no-evidence'] });
    if ('examined' in outcome) return { ...point(check), outcome: 'pass', ...outcome };
    return { ...point(check), outcome: 'not-tried', cause: 'no-evidence', ...outcome.skipped };
  } catch (error) {
    if (!(error instanceof Mismatch)) return notTried(check, NotTriedError.from(error));
    const last = error.exchanges.at(-1);
    const isUncertain = last !== undefined && problemTypeOf(last) === 'maybe';
    return isUncertain && tries < triesMax ? judgeAlone(nodes, check, tries + 1) : failed(check, error);
  }
}

/** The steps of a check have limits of their own; this one only makes sure. */
async function withinLimit(nodes: ExaminedNodes, check: Check): Promise<Evidence | undefined> {
  const { checkMs } = nodes.limits;
  const over = new AbortController();
  const limit = nodes.cluster.clock.sleep(checkMs, over.signal).then(
    () => {
      throw new NotTriedError('lab', `${check.name} did not come to an end within ${checkMs} ms`);
    },
    () => undefined,
  );
  try {
    const own = await Promise.race([check.run(nodes), limit]);
    return typeof own === 'object' ? own : undefined;
  } finally {
    over.abort();
  }
}

/** A finding for a node that ended or fell silent. It keeps what the check itself found, if that failed too. */
function blame(
  check: Check,
  finding: CheckFinding,
  nodes: ExaminedNodes,
  event: string,
  output: string,
): FailedCheck {
  const hint = 'No request and no peer may end or block a node. Its last output is below.';
  const seen = `${event} during this check`;
  if (finding.outcome === 'fail') return { ...finding, seen: `${seen}; and ${finding.seen}`, hint, output };
  const expected = 'every node to go on running and answering';
  return failed(check, new Mismatch(expected, seen, nodes.records.latestOfCheck, { hint, output }));
}

function failed(check: Check, { expected, seen, exchanges, more }: Mismatch): FailedCheck {
  return { ...point(check), outcome: 'fail', expected, seen, exchanges, hint: check.hint, ...more };
}

const point = ({ name, says, section }: Check) => ({
  check: name,
  says,
  link: `docs/contract.md#${section}`,
});
