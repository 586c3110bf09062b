/** Checks that the workload's keys were read through every voter at the end. `linearizable` checks their values. */
import { valueToWrite } from '../../formats/history/operations.ts';
import { conclude, nothingToFix } from '../../support/check-outcome.ts';
import { dataLossIn } from '../diagnosis/data-loss.ts';
import { inconclusive } from '../finding.ts';
import { listed } from '../format.ts';
import { notApplicable, property } from '../property.ts';
import { runToTheEnd } from './skips.ts';

export const allData = property('all-data', 'coverage', (facts) => {
  const { history, phases, finalVoters, guarantees } = facts;
  if (!phases.has('final-reads'))
    return { skipped: { reason: 'the run had no final reads', remedy: runToTheEnd } };
  const all = history.filter((event) => event.f === 'read-back');
  if (all.length === 0)
    return notApplicable({
      reason: 'the workload left no keys to read',
      remedy: 'Run longer or faster (test --time, --rate).',
    });
  if (dataLossIn(facts) !== undefined)
    return {
      skipped: { reason: 'writes were lost, which linearizable reports', remedy: 'Fix that failure first.' },
    };
  const isLocal = guarantees.localReads !== 'none';
  const complete = all.filter(({ value }) => value.unread === 0 && !(isLocal && value.isBehind === true));
  const behind = all.filter(
    ({ node, value }) => isLocal && value.isBehind === true && !facts.damaged.has(node),
  );
  // A follower may refuse reads, but a leader must serve them.
  const findings = all
    .filter(
      ({ node, value }) =>
        value.unread > 0 && ((value.asLeader && !facts.damaged.has(node)) || complete.length === 0),
    )
    .map(({ node, index, value: { unread, keys } }) =>
      inconclusive(
        'coverage',
        `${unread} of ${keys} keys could not be read through ${node} at the end of the run. See the errors of those reads in the history.`,
        [index],
      ),
    );
  const skippedChecks = finalVoters.flatMap((voter) => {
    const reads = complete.find(({ node }) => node === voter);
    if (reads !== undefined && (reads.value.asLeader || isLocal)) return [];
    if (facts.damaged.has(voter))
      return {
        name: voter,
        reason: `${voter} was damaged, and did not serve the keys as the leader. A damaged node may stay down or behind`,
        remedy: nothingToFix,
      };
    const consequence = reads === undefined ? 'did not serve the keys' : 'may have forwarded them';
    return {
      name: voter,
      reason: `${voter} was not seen to lead during the final reads, and ${consequence}`,
      remedy: 'The lab can make each voter lead if the nodes report their roles and support transfer.',
    };
  });
  const longest = facts.operations
    .filter(({ outcome }) => outcome === 'ok')
    .reduce((most, operation) => Math.max(most, valueToWrite(operation)?.length ?? 0), 0);
  const served = [...new Set(complete.map(({ node }) => node))].toSorted();
  const keys = complete[0]?.value.keys ?? 0;
  return {
    findings: [
      ...findings,
      ...behind.map(({ node, index }) =>
        inconclusive(
          'coverage',
          `${node} had not caught up for the final reads, so they cannot show what it has lost.`,
          [index],
        ),
      ),
    ],
    skippedChecks,
    ...conclude({ keys, voters: served.length }, { reason: 'no voter served all keys', remedy: runToTheEnd }),
    holds: `${keys} keys were read through ${listed(served)}. The longest value had ${longest} characters.`,
  };
});
