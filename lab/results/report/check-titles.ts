/** Says what each check of a run is about, for the checks that did not pass. `held.ts` describes the others. */
import { describeRequirement } from '../../check/properties/coverage-requirements.ts';

const titles = new Map(
  Object.entries({
    linearizable: 'stale reads and lost writes',
    'linearizable-writes': 'lost writes',
    workload: "the workload's own check",
    quorum: 'requests to a minority',
    'quorum/writes': 'writes to a minority',
    'quorum/changes': 'membership changes in a minority',
    messages: "Raft's rules in RPCs",
    'messages/responses': 'responses compared with RPCs',
    alive: 'unexpected exits',
    answers: 'the format of responses',
    'answers/status': 'the format of statuses',
    'status-promises': 'consistent statuses',
    'status-promises/one-leader': 'one leader per term',
    'status-promises/removed-leader': 'removed leaders',
    'status-promises/monotonic': 'decreasing terms and indexes',
    'status-promises/equal-hashes': 'equal states',
    'status-promises/equal-configurations': 'equal configurations',
    'status-promises/known-configuration': 'forgotten configurations',
    'status-promises/reaches-commit': 'unapplied entries',
    converges: 'an idle cluster',
    'converges/leader': 'a stable leader',
    recovers: 'recovery after the faults',
    available: 'service by a healthy majority',
    membership: 'membership changes',
    'membership/refused-stays-refused': 'refused changes',
    'membership/catch-up-before-vote': 'unreachable new voters',
    'membership/new-voters-apply': 'lagging new voters',
    'membership/non-members': 'disruption by non-members',
    'every-voter-counts': 'the loss of any one voter',
    compaction: 'log compaction',
    'compaction/log-bound': 'the length of logs',
    'compaction/disk-bound': 'disk usage',
    'compaction/catch-up': 'catching up by snapshot',
    budget: 'traffic between nodes',
    coverage: 'enough faults and load',
    'saved-failure': 'the failure that the scenario was saved for',
    'all-data': 'reading all keys back',
    links: "use of the lab's links",
    lab: 'the lab itself',
  }),
);

/** Returns the subject of a property, sub-check or coverage requirement with its name: `log compaction (compaction)`. */
export function titleOfCheck(name: string): string {
  const whole = titles.get(name.replace(/\/.*/, ''));
  return whole === undefined
    ? describeRequirement(name)
    : `${titles.get(name) ?? `${whole}, in part`} (${name})`;
}
