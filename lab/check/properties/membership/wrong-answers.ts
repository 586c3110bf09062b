/** A granted change is committed exactly as it was asked for, and a refused one never. */
import { conclude } from '../../../support/check-outcome.ts';
import type { Membership, NodeId } from '../../../formats/history/history.ts';
import { isSameMembership } from '../../../formats/history/configurations.ts';
import type { Try } from '../../facts/changes.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type Check, type Finding } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { listed, seconds } from '../../words.ts';

/** Granted, and another configuration than the one asked for. */
export function grantedOtherwise(facts: Facts): Check {
  const { tries } = facts;
  const findings = tries.flatMap(({ invoke, completion }) => {
    if (completion?.type !== 'ok') return [];
    const { to, answer } = completion.value;
    if (answer?.joint === null && isSameMembership(answer, to)) return [];
    const manner =
      answer === undefined
        ? 'without the configuration in its body'
        : `with voters ${listed(answer.voters)}, learners ${listed(answer.learners)}${answer.joint === null ? '' : ', still joint'}`;
    const summary =
      `Expected ${completion.node} to answer 200 to a change once voters ${listed(to.voters)} and learners ${listed(to.learners)} are ` +
      `committed, but at ${seconds(completion.time)} it answered so ${manner}.`;
    return [violation({ summary, events: [invoke.index, completion.index] })];
  });
  const grants = tries.filter(({ completion }) => completion?.type === 'ok').length;
  return { findings, ...conclude({ grants }, withoutChange(facts, 'no membership change was granted')) };
}

/** A configuration that a node calls committed although every request for it was refused. */
export function inForceThoughRefused(facts: Facts): Check {
  const { plan, tries, polls } = facts;
  const found = new Map<NodeId, Finding>();
  for (const poll of polls) {
    const voters = committedConfiguration(poll.status)?.voters;
    if (voters === undefined || found.has(poll.node) || isSame(voters, plan.voters)) continue;
    const sameChanges = tries.filter(({ invoke }) => isSame(voters, invoke.value.to.voters));
    const before = sameChanges.filter(({ invoke }) => invoke.time <= poll.answeredNs);
    if (before.length === 0 || !before.every((one) => wasRefusedBefore(one, poll))) continue;
    found.set(poll.node, refused(poll, voters, before));
  }
  const last = polls.findLast(({ status }) => committedConfiguration(status) !== undefined);
  const refusals = last === undefined ? 0 : tries.filter((one) => wasRefusedBefore(one, last)).length;
  const noneRefused = withoutChange(facts, 'no node reported its configuration after a refused change');
  return { findings: [...found.values()], ...conclude({ refusals }, noneRefused) };
}

function wasRefusedBefore({ completion }: Try, { askedNs }: Poll): boolean {
  return completion?.type === 'fail' && completion.time < askedNs;
}

function refused(poll: Poll, voters: Membership['voters'], tries: readonly Try[]): Finding {
  const refusals = tries.flatMap(({ completion }) => completion ?? []);
  return violation({
    summary:
      `Expected a change that was refused never to happen, but at ${seconds(poll.answeredNs)} ${poll.node} said that voters ${listed(voters)} are committed ` +
      `at index ${poll.status.configIndex}, and all ${tries.length} requests for them were refused.`,
    events: [...refusals.slice(-3).map(({ index }) => index), poll.index],
    details: refusals.map(({ node, time, error }) => `${node} at ${seconds(time)}: ${error ?? 'refused'}`),
  });
}

function isSame(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.length === others.length && some.every((node) => others.includes(node));
}
