/**
 * Checks that a successful membership change commits exactly as requested, and a rejected one never commits.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Membership, NodeId } from '../../../formats/history/history.ts';
import { isSameMembership } from '../../../formats/history/configurations.ts';
import type { ChangeAttempt } from '../../facts/changes.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type PropertyFinding } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { listed, seconds } from '../../format.ts';

/** Finds successful changes whose response does not contain the requested configuration. */
export function wrongConfigurations(facts: Facts): Check {
  const { tries } = facts;
  const findings = tries.flatMap(({ invoke, completion }) => {
    if (completion?.type !== 'ok') return [];
    const { to, answer: response } = completion.value;
    if (response?.joint === null && isSameMembership(response, to)) return [];
    const manner =
      response === undefined
        ? 'had no configuration in its body'
        : `had voters ${listed(response.voters)}, learners ${listed(response.learners)}${response.joint === null ? '' : ', and was still a joint configuration'}`;
    const summary =
      `Expected ${completion.node} to respond 200 to a membership change only once voters ${listed(to.voters)} and learners ${listed(to.learners)} are ` +
      `committed, but its 200 response at ${seconds(completion.time)} ${manner}.`;
    return [violation({ summary, events: [invoke.index, completion.index] })];
  });
  const grants = tries.filter(({ completion }) => completion?.type === 'ok').length;
  return { findings, ...conclude({ grants }, withoutChange(facts, 'no membership change succeeded')) };
}

/**
 * Finds rejected membership changes that took effect: a node reports a configuration as committed, although
 * every request for that configuration was rejected.
 */
export function committedDespiteRejection(facts: Facts): Check {
  const { plan, tries, polls } = facts;
  const found = new Map<NodeId, PropertyFinding>();
  for (const poll of polls) {
    const voters = committedConfiguration(poll.status)?.voters;
    if (voters === undefined || found.has(poll.node) || isSame(voters, plan.voters)) continue;
    const sameChanges = tries.filter(({ invoke }) => isSame(voters, invoke.value.to.voters));
    const before = sameChanges.filter(({ invoke }) => invoke.time <= poll.answeredNs);
    if (before.length === 0 || !before.every((attempt) => wasRefusedBefore(attempt, poll))) continue;
    found.set(poll.node, refused(poll, voters, before));
  }
  const last = polls.findLast(({ status }) => committedConfiguration(status) !== undefined);
  const refusals = last === undefined ? 0 : tries.filter((attempt) => wasRefusedBefore(attempt, last)).length;
  const noneRefused = withoutChange(facts, 'no node reported its configuration after a rejected change');
  return { findings: [...found.values()], ...conclude({ refusals }, noneRefused) };
}

function wasRefusedBefore({ completion }: ChangeAttempt, { askedNs }: Poll): boolean {
  return completion?.type === 'fail' && completion.time < askedNs;
}

function refused(poll: Poll, voters: Membership['voters'], tries: readonly ChangeAttempt[]): PropertyFinding {
  const refusals = tries.flatMap(({ completion }) => completion ?? []);
  return violation({
    summary:
      `Expected a rejected membership change never to take effect, but at ${seconds(poll.answeredNs)} ${poll.node} reported voters ${listed(voters)} as committed ` +
      `at index ${poll.status.configIndex}, although all ${tries.length} requests for that change were rejected.`,
    events: [...refusals.slice(-3).map(({ index }) => index), poll.index],
    fields: ['commitIndex', 'configIndex', 'voters'],
    details: refusals.map(({ node, time, error }) => `${node} at ${seconds(time)}: ${error ?? 'rejected'}`),
  });
}

function isSame(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && some.every((node) => others.includes(node));
}
