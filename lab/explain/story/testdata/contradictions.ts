/**
 * Reads the English sentences of a story as a user would, and compares what they claim with the raw history. It shares
 * no code with the story, apart from the format of times and keys.
 */
import type { Story, StoryStep } from '../story.ts';
import { timeOf } from '../text.ts';
import type { Facts } from '../../../check/facts/facts.ts';
import type { HistoryEvent } from '../../../formats/history/history.ts';
import type { Span } from '../../../check/facts/periods.ts';
import { isClientEvent } from '../../../formats/history/operations.ts';
import { legible } from '../../../check/format.ts';

/** A condition, such as `n1 down` or `n1 > n2` for a cut link, and when it held. */
interface Condition extends Span {
  readonly what: string;
}

const nodesIn = (text = ''): string[] => text.match(/\bn\d+\b/g) ?? [];

/** Several nodes that go down together get one time, and times are rounded. */
const slackNs = 3.5e8;

function conditionsIn(history: readonly HistoryEvent[]): Condition[] {
  return history.flatMap((event, at) => {
    const until = (whats: string[], isEnd: (later: HistoryEvent) => boolean): Condition[] => {
      const toNs = history.slice(at + 1).find(isEnd)?.time ?? Infinity;
      return whats.map((what) => ({ what, fromNs: event.time, toNs }));
    };
    if (
      event.f === 'exit' ||
      event.f === 'start-failed' ||
      (event.f === 'life' && event.value.state !== 'up')
    )
      return until(
        [`${event.node} down`],
        (later) => later.f === 'life' && later.node === event.node && later.value.state === 'up',
      );
    if (event.process !== 'nemesis' || event.value.stage !== 'in-force') return [];
    const { step, fault, nodes, rules } = event.value;
    const cuts = rules
      .filter(({ effect }) => ['close', 'black-hole', 'hold'].includes(effect.kind))
      .map(({ flow }) => `${flow.from} > ${flow.to}`);
    return until(
      fault.kind === 'pause' ? nodes.map((node) => `${node} paused`) : cuts,
      (later) => later.process === 'nemesis' && later.value.step === step,
    );
  });
}

function claimedBy(sentence: string): string[] {
  const [, verb = '', rest = ''] =
    /^The lab (partitions|blocks the messages from|pauses|kills|shuts down|cuts the power of) (.*)/.exec(
      sentence,
    ) ?? [];
  if (/^n\d[\w, ]* exits?[.,]/.test(sentence)) return nodesIn(sentence).map((node) => `${node} down`);
  if (!/^partitions|^blocks/.test(verb))
    return nodesIn(rest).map((node) => `${node} ${verb === 'pauses' ? 'paused' : 'down'}`);
  return rest.split(';').flatMap((clause) => {
    const [side = [], peers = []] = clause.split(/ from | to /).map((part) => nodesIn(part));
    return side.flatMap((a) =>
      peers.flatMap((b) => [`${a} > ${b}`, ...(verb === 'partitions' ? [`${b} > ${a}`] : [])]),
    );
  });
}

/** Returns the claims that the history contradicts, and the faults that the story hides. */
export function contradictions(story: Story, { history, plan }: Facts): string[] {
  const { steps, isShrunk } = story;
  const endNs = steps.at(-1)?.atNs ?? 0;
  const real = conditionsIn(history);
  const claims = steps.flatMap(({ atNs: fromNs, sentence: { en } }) => {
    const seconds = /(?:until|restarted by) ([\d.]+) s/.exec(en)?.[1];
    return claimedBy(en).map((what) => ({ what, fromNs, toNs: Number(seconds ?? Infinity) * 1e9, en }));
  });
  const agree = (claim: Condition, { what, fromNs, toNs }: Condition): boolean =>
    claim.what === what &&
    Math.abs(claim.fromNs - fromNs) <= slackNs &&
    (claim.toNs === Infinity ? toNs >= endNs : Math.abs(claim.toNs - toNs) <= slackNs);
  const sinceNs = isShrunk ? 0 : (steps.find(({ isEvidence }) => isEvidence)?.atNs ?? 0);
  // A partition need not name a node that has left or not yet joined.
  const isFixed =
    plan.nodes.length === plan.voters.length && history.every(({ f }) => f !== 'change-membership');
  const hidden = real.filter(
    ({ what, fromNs, toNs }) =>
      fromNs < endNs &&
      toNs > sinceNs &&
      !what.includes('clients') &&
      (isFixed || !what.includes('>')) &&
      !claims.some(
        (claim) => claim.what === what && claim.fromNs <= fromNs + slackNs && claim.toNs >= toNs - slackNs,
      ),
  );
  return [
    ...claims.filter((claim) => !real.some((each) => agree(claim, each))).map(({ en }) => `false: ${en}`),
    ...hidden.map(({ what, fromNs }) => `hidden: ${what} at ${timeOf(fromNs)}`),
    ...steps.filter((step) => !isObservation(step, history)).map(({ sentence }) => `false: ${sentence.en}`),
    ...(hasTrueHeadline(story, history) ? [] : [`false: ${story.headline.en}`]),
  ];
}

/** Whether a response or a status that the step mentions is in the history at its time. */
function isObservation({ atNs, sentence: { en } }: StoryStep, history: readonly HistoryEvent[]): boolean {
  const now = history.filter(({ time }) => time === atNs);
  const responds = (f: string, words: (key: string, node: string) => string): boolean =>
    now
      .filter(isClientEvent)
      .some(
        (event) => event.type === 'ok' && event.f === f && en.includes(words(legible(event.key), event.node)),
      );
  if (en.startsWith('A client reads')) return responds('read', (key, node) => `${key} from ${node} `);
  if (en.endsWith('acknowledges the write.')) return responds('write', (key, node) => `${key}, and ${node} `);
  const [, leader, term] = /^(\w+) reports that it is leader of term (\d+)/.exec(en) ?? [];
  return (
    leader === undefined ||
    now.some(
      (event) =>
        event.f === 'status' &&
        event.node === leader &&
        event.value.status.role === 'leader' &&
        event.value.status.term === Number(term),
    )
  );
}

/** A node that returned an old value has served a read of that key, after a client had seen another value. */
function hasTrueHeadline({ headline, evidence }: Story, history: readonly HistoryEvent[]): boolean {
  const node = /^(\w+) returned (?:an old|no) value/.exec(headline.en)?.[1];
  const events = evidence.events.flatMap((line) => history[line] ?? []).filter(isClientEvent);
  const responses = events.filter(({ type }) => type === 'ok');
  return (
    node === undefined ||
    responses.some((read) => {
      const began =
        events.findLast(({ process, index }) => process === read.process && index < read.index)?.index ?? 0;
      return (
        read.f === 'read' &&
        read.node === node &&
        responses.some(({ index, value }) => index < began && value !== read.value)
      );
    })
  );
}
