/** Parses the lines of a transcript into the inputs of the monitor. `../testdata/README.md` has the format. */
import { contractGuarantees, raftGuarantees } from '../../../../formats/history/guarantees.ts';
import type { NodeId, Status } from '../../../../formats/history/history.ts';
import type { MessageLine } from '../../../../formats/history/messages.ts';
import type { Call, Configuration, LogEntry, RpcResponse } from '../../../../formats/history/rpc.ts';
import { messageOf } from '../../../../support/lab-error.ts';
import type { NodeEvent } from '../check-capture.ts';
import type { OperatorResponse, WriteRequest, WriteResponse } from '../check-responses.ts';
import type { VoterSets } from '../timeline.ts';
import { LineFields } from './line-fields.ts';

export interface ScriptLine {
  /** `file:line` */
  readonly place: string;
  readonly text: string;
}

const requestKinds = ['vote-request', 'pre-vote-request', 'append', 'snapshot'] as const;
const eventKinds = ['down', 'wiped', 'configuration', 'change-requested', 'status'] as const;

export class MonitorScript {
  /** Set if the other nodes are fake peers, as in a test case. */
  testedNode: NodeId | undefined;
  guarantees = contractGuarantees;
  readonly voterSets: (VoterSets[number] & { readonly untilNs: number })[] = [];
  readonly messages: MessageLine[] = [];
  readonly events: NodeEvent[] = [];
  readonly responses: (WriteResponse | OperatorResponse)[] = [];
  readonly pendingWrites: WriteRequest[] = [];
  /** The id of the latest request with each label, and on each link. */
  readonly #ids = new Map<string, number>();
  #timeNs = 0;

  constructor(lines: readonly ScriptLine[]) {
    for (const { place, text } of lines) {
      try {
        LineFields.parse(text, (fields) => this.#addLine(fields));
      } catch (cause) {
        throw new Error(`${place}: ${messageOf(cause)}`, { cause });
      }
    }
    if (this.voterSets.length === 0) this.voterSets.push({ voters: ['n1', 'n2', 'n3'], untilNs: Infinity });
    // A replay ignores the events after the last line of the capture.
    this.messages.push({ time: this.#timeNs, beats: 0 });
  }

  #addLine(fields: LineFields): void {
    const time = (this.#timeNs = fields.has('at') ? fields.timeNs('at') : this.#timeNs + 1e6);
    const first = fields.text();
    if (first === 'voters')
      this.voterSets.push({
        voters: fields.list(),
        untilNs: fields.has('until') ? fields.timeNs('until') : Infinity,
        ...(fields.has('until-index') && { untilIndex: fields.number('until-index') }),
      });
    else if (first === 'only') this.testedNode = fields.text();
    else if (first === 'store') this.guarantees = raftGuarantees;
    else if (first === 'gap') this.messages.push({ time, unheard: 'a gap' });
    else if (first === 'deliver') this.messages.push({ time, delivered: this.#idOf(fields.text()) });
    else if (!fields.flag('>')) this.events.push(...readEvents(fields, first, time));
    else if (fields.flag('client')) this.#addClientResponse(fields, first);
    else this.#addMessage(fields, first, fields.text());
  }

  #addMessage(fields: LineFields, from: NodeId, to: NodeId): void {
    const kind = fields.oneOf(...requestKinds, 'granted', 'refused', 'accepted', 'rejected');
    const common = { time: this.#timeNs, ...(fields.flag('lost') && { lost: true as const }) };
    const requestKind = requestKinds.find((each) => each === kind);
    if (requestKind === undefined) {
      const re = this.#idOf(fields.has('re') ? fields.text('re') : `${to} > ${from}`);
      this.messages.push({ ...common, re, answer: readResponse(fields, kind) });
      return;
    }
    const id = this.messages.length;
    this.#ids.set(`${from} > ${to}`, id);
    if (fields.has('id')) this.#ids.set(fields.text('id'), id);
    this.messages.push({ ...common, id, from, to, call: readRequest(fields, requestKind) });
  }

  #addClientResponse(fields: LineFields, node: NodeId): void {
    const kind = fields.oneOf('write', 'changed', 'transferred');
    const common = { node, sentNs: fields.timeNs('requested'), timeNs: this.#timeNs };
    if (kind === 'changed') this.responses.push({ ...common, voters: fields.list('voters') });
    else if (kind === 'transferred') this.responses.push({ ...common, successor: fields.text('to') });
    else {
      const outcome = fields.oneOf('ok', 'fail', 'info', 'pending');
      const write = {
        ...common,
        value: fields.text('value'),
        ...(fields.has('retry-of') && { request: fields.text('retry-of') }),
        ...(fields.has('compared') && { comparedNs: fields.timeNs('compared') }),
      };
      if (outcome === 'pending') this.pendingWrites.push(write);
      else this.responses.push({ ...write, outcome });
    }
  }

  #idOf(request: string): number {
    const id = this.#ids.get(request);
    if (id === undefined) throw new Error(`expected an earlier request "${request}"`);
    return id;
  }
}

export function linesOf(text: string, file = 'transcript'): ScriptLine[] {
  return text
    .trimEnd()
    .split('\n')
    .map((line, at) => ({ place: `${file}:${at + 1}`, text: line }));
}

function readRequest(fields: LineFields, kind: (typeof requestKinds)[number]): Call {
  const term = fields.number('term');
  if (kind === 'append') {
    const { index: prevLogIndex, term: prevLogTerm } = fields.position('after');
    const entries = fields.groups((entry, offset) => readEntry(entry, prevLogIndex + 1 + offset));
    const leaderCommit = fields.number('commit');
    return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit };
  }
  const last = fields.position('last');
  if (kind === 'snapshot') {
    const included = { lastIncludedIndex: last.index, lastIncludedTerm: last.term };
    const configuration = fields.has('voters')
      ? { ...readConfiguration(fields), index: fields.number('config-index') }
      : undefined;
    return { type: 'InstallSnapshot', term, ...included, offset: 0, data: '', done: true, configuration };
  }
  const preVote = kind === 'pre-vote-request' || undefined;
  return { type: 'RequestVote', term, lastLogIndex: last.index, lastLogTerm: last.term, preVote };
}

function readEntry(fields: LineFields, expectedIndex: number): LogEntry {
  const { index, term } = fields.position();
  if (index !== expectedIndex) throw new Error(`expected entry ${expectedIndex}, but found entry ${index}`);
  if (fields.has('voters')) return { term, configuration: readConfiguration(fields) };
  return { term, command: fields.has('command') ? fields.text('command') : undefined };
}

function readConfiguration(fields: LineFields): Configuration {
  return {
    voters: fields.list('voters'),
    learners: fields.has('learners') ? fields.list('learners') : [],
    ...(fields.has('outgoing') && { joint: { outgoing: fields.list('outgoing') } }),
  };
}

function readResponse(fields: LineFields, kind: string): RpcResponse {
  const term = fields.number('term');
  if (kind === 'granted' || kind === 'refused') return { term, voteGranted: kind === 'granted' };
  return {
    term,
    success: kind === 'accepted',
    ...(fields.has('match') && { matchIndex: fields.number('match') }),
  };
}

function readEvents(fields: LineFields, node: NodeId, timeNs: number): NodeEvent[] {
  const kind = fields.oneOf(...eventKinds);
  if (kind === 'configuration') return [{ kind, node, timeNs, configIndex: fields.number('index') }];
  if (kind === 'change-requested')
    return [{ kind, node, timeNs, from: fields.list('from'), to: fields.list('to') }];
  if (kind !== 'status') return [{ kind, node, timeNs }];
  const role = fields.oneOf('follower', 'candidate', 'leader');
  const status: Status = {
    id: node,
    role,
    term: fields.number('term'),
    leader: null,
    features: [],
  };
  for (const name of ['commitIndex', 'appliedIndex', 'lastLogIndex'] as const)
    if (fields.has(name)) status[name] = fields.number(name);
  return [
    { kind: 'status-requested', node, timeNs, status },
    { kind: 'status-received', node, timeNs, status },
  ];
}
