/** Turns the events of a cluster of guests into those from which the playground draws. */
import * as z from 'zod';
import { isVoteRequest } from '../../../../conformance/harness/calls.ts';
import { describeCommand } from '../../../../explain/story/message-text.ts';
import { transcriptEntryOf } from '../../../../conformance/harness/transcript.ts';
import { statusSchema, type NodeId } from '../../../../formats/history/history.ts';
import type { Plan } from '../../../../formats/plan/plan.ts';
import { logEntrySchema, rpcResponseSchema } from '../../../../formats/history/rpc.ts';
import type { Fields, Value } from '../../../../formats/recording/recording.ts';
import { unknownTerm, type NodeMoment } from '../../../../explain/diagram/moment.ts';
import { formatValue, isList } from '../../../../formats/recording/values.ts';
import { parseJson } from '../../../../support/parse-json.ts';
import type { MomentEvent } from '../../../../sim/moment-frame.ts';
import type { WorldEvent } from '../../../../sim/world/world-event.ts';
import type { Print } from '../../../../formats/recording/program-run.ts';
import { inNs } from '../setup.ts';
import { DeadlineFinder, logIn, registersIn } from './read-fields.ts';

/** A student's field can hold anything. */
const ifValid = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);
const stateSchema = z
  .object({
    status: z.unknown().optional(),
    fields: ifValid(z.custom<Fields>((value) => typeof value === 'object' && value !== null)),
    // The protocol lets a node send these instead of `fields`.
    vote: ifValid(z.string().nullable()),
    log: ifValid(z.object({ length: z.int().min(0), last: z.array(logEntrySchema) })),
    registers: ifValid(z.record(z.string(), z.string())),
    electionAt: ifValid(z.number()),
  })
  .catch({});

const quotedMax = 200;
const valueLengthMax = 400;
const itemsMax = 5;

/** Of a long array, such as a log, the length and the last items matter. */
function describeValue(value: Value): string {
  return isList(value) && value.length > itemsMax
    ? `(${value.length}) ${formatValue([{ $: '…' }, ...value.slice(-itemsMax)], valueLengthMax)}`
    : formatValue(value, valueLengthMax);
}

export class GuestWatcher {
  /** The reader removes the events and prints that it has taken. */
  readonly events: { readonly event: MomentEvent; readonly atNs: number }[] = [];
  readonly prints: Print[] = [];
  readonly features = new Set<string>();
  /** The first status and the first message that are not valid. */
  readonly invalid: { status?: Print; message?: Print } = {};
  /** When something other than a heartbeat last happened. */
  newsNs = 0;
  readonly #plan: Plan;
  readonly #elections = new Map<NodeId, { readonly term: number; readonly votes: readonly NodeId[] }>();
  readonly #deadlines = new Map<NodeId, DeadlineFinder>();
  /** The granted votes in flight, by the ID of their message. */
  readonly #ballots = new Map<number, { from: NodeId; to: NodeId; term: number }>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  see(event: WorldEvent, atNs: number): void {
    if (event.kind === 'printed') this.prints.push({ node: event.node, atNs, text: event.text });
    else if (event.kind === 'inspected') this.#seeState(event.node, event.state, atNs);
    else if (event.kind === 'sent-line') this.#seeMessage(event, atNs);
    else this.events.push({ event, atNs });
    if (event.kind === 'delivered') this.#countVote(event.id, atNs);
    if (event.kind === 'state' && event.state === 'down') this.#forget(event.node, atNs);
  }

  #forget(node: NodeId, atNs: number): void {
    this.#elections.delete(node);
    this.#deadlines.delete(node);
    this.events.push({ event: { kind: 'known', node, fields: { votes: [], fields: {} } }, atNs });
  }

  #timerOf(node: NodeId, fields: Fields, reportedMs: number | undefined, atNs: number): NodeMoment['timer'] {
    const { electionMs } = this.#plan;
    const finder = this.#deadlines.get(node) ?? new DeadlineFinder(electionMs);
    this.#deadlines.set(node, finder);
    const endMs = reportedMs ?? finder.see(fields, atNs / inNs(1));
    return endMs === undefined ? undefined : { endNs: inNs(endMs), longestNs: inNs(electionMs[1]) };
  }

  #seeMessage(
    { id, from, to, line: bytes, rpc }: Extract<WorldEvent, { kind: 'sent-line' }>,
    atNs: number,
  ): void {
    const line = bytes.toString();
    const response = rpc?.isResponse === true ? rpcResponseSchema.safeParse(parseJson(line)) : undefined;
    if (rpc === undefined || response?.success === false) {
      const says = line.trim().slice(0, quotedMax);
      this.invalid.message ??= { node: from, atNs, text: says };
      this.events.push({ event: { kind: 'described', id, from, to, topic: 'refusal', says }, atNs });
      return;
    }
    const { request } = rpc;
    const { topic, says } = transcriptEntryOf(from, to, request, response?.data);
    const described = response === undefined ? says : `${request.type} response, ${says}`;
    this.events.push({ event: { kind: 'described', id, from, to, topic, says: described }, atNs });
    if (topic !== 'heartbeat') this.newsNs = atNs;
    if (!isVoteRequest(request)) return;
    if (response === undefined) this.#setVotes(from, request.term, [from], atNs);
    else if (response.data.voteGranted === true) this.#ballots.set(id, { from, to, term: request.term });
  }

  #countVote(id: number, atNs: number): void {
    const ballot = this.#ballots.get(id);
    if (ballot === undefined) return;
    this.#ballots.delete(id);
    const election = this.#elections.get(ballot.to);
    if (election?.term === ballot.term)
      this.#setVotes(ballot.to, ballot.term, [...election.votes, ballot.from], atNs);
  }

  #setVotes(node: NodeId, term: number, votes: readonly NodeId[], atNs: number): void {
    this.#elections.set(node, { term, votes });
    this.events.push({ event: { kind: 'known', node, fields: { votes } }, atNs });
  }

  #seeState(node: NodeId, state: unknown, atNs: number): void {
    const { fields: own = {}, vote, log, registers, electionAt, status: reported } = stateSchema.parse(state);
    const { data: status, error } = statusSchema.safeParse(reported);
    const [issue] = error?.issues ?? [];
    if (issue !== undefined)
      this.invalid.status ??= { node, atNs, text: `${issue.path.join('.')}: ${issue.message}` };
    for (const feature of status?.features ?? []) this.features.add(feature);
    const { role = 'unknown', term = unknownTerm, leader = null, voters = this.#plan.voters } = status ?? {};
    const { commitIndex, snapshotIndex = 0, lastLogIndex = log && snapshotIndex + log.length } = status ?? {};
    const lastIndex = lastLogIndex ?? 0;
    const entries = (log?.last ?? logIn(own, lastIndex - snapshotIndex) ?? []).map(
      (entry, at, { length }) => ({
        index: lastIndex - length + 1 + at,
        term: entry.term,
        says: describeCommand(entry),
      }),
    );
    const hasVotes = role === 'candidate' || role === 'leader';
    if (!hasVotes) this.#elections.delete(node);
    const known = { votedFor: vote, commitIndex, lastIndex: lastLogIndex };
    const fields: Partial<NodeMoment> = {
      ...{ role, term, leader, voters, snapshotIndex, lastIndex, flushedIndex: lastIndex },
      votedFor: vote ?? null,
      commitIndex: commitIndex ?? 0,
      entries: entries.filter(({ index }) => index > snapshotIndex),
      registers: new Map(Object.entries(registers ?? registersIn(own) ?? {})),
      fields: Object.fromEntries(Object.entries(own).map(([name, value]) => [name, describeValue(value)])),
      unknown: (['votedFor', 'commitIndex', 'lastIndex'] as const).filter(
        (name) => known[name] === undefined,
      ),
      ...(!hasVotes && { votes: [] }),
      timer: this.#timerOf(node, own, electionAt, atNs),
    };
    this.events.push({ event: { kind: 'known', node, fields }, atNs });
  }
}
