/** Assertions about what GET /status and GET /membership report. */
import type { NodeId, Status } from '../../../formats/history/history.ts';
import { hasSameVoters, type VoterConfig } from '../../../check/invariants/quorums.ts';
import { pollConfiguration } from '../members.ts';
import { advice, violation, isNoResponse, notApplicable, Inconclusive, type Claim } from '../outcome.ts';
import { heartbeatMs } from '../settings.ts';
import type { Harness } from '../harness.ts';

/**
 * Polls GET /status, and gives advice unless it comes to have the fields that `expectedFor` returns. Fields that the
 * node omits are not compared.
 */
export async function reportStatus(
  { client, time }: Harness,
  why: string,
  expectedFor: (status: Status) => Partial<Status>,
  withinMs = 1_000,
): Promise<void> {
  const endMs = time.nowMs + withinMs;
  for (;;) {
    const status = await client.status();
    if (status === undefined)
      throw notApplicable('n1 does not report a status as in docs/reference/contract.md');
    const expected = expectedFor(status);
    const fields = Object.keys(expected) as (keyof Status)[];
    const reported = fields.filter((field) => status[field] !== undefined);
    if (reported.length === 0 && fields.length > 0) throw notApplicable(`n1 omits ${fields.join(', ')}`);
    const wrong = reported.find((field) => status[field] !== expected[field]);
    if (wrong === undefined) return;
    if (time.nowMs >= endMs)
      throw advice(
        status,
        `the status ${wrong} ${JSON.stringify(expected[wrong])} ${why}`,
        `n1 reported ${JSON.stringify(status[wrong])}`,
      );
    await time.wait(2 * heartbeatMs);
  }
}

/** Asserts that GET /membership reports these voters. */
export async function reportVoters(
  harness: Harness,
  voters: readonly NodeId[],
  why: string,
  { outgoing = [], ...claim }: Claim & { readonly outgoing?: readonly NodeId[] } = {},
): Promise<void> {
  const expected = { voters, outgoing };
  const reported = await pollConfiguration(harness, expected).catch((error: unknown) => {
    if (!isNoResponse(error) || !harness.commands.hasOwnEntries) throw error;
    throw notApplicable('n1 lists its members only when a leader has committed its own entries');
  });
  if (reported === undefined) throw new Inconclusive('n1 reports its configuration', 'it reported none');
  if (hasSameVoters(reported, expected)) return;
  const describe = (config: VoterConfig): string =>
    [config.voters, ...(config.outgoing.length > 0 ? [config.outgoing] : [])]
      .map((names) => names.toSorted().join(', '))
      .join(', jointly with the old voters ');
  throw violation(
    { reported },
    `the voters ${describe(expected)}, ${why}`,
    `n1 reported the voters ${describe(reported)}`,
    claim,
  );
}
