import type { EventName, Fault, ProtocolEvent } from './plan.ts';

type Partition = Extract<Fault, { kind: 'partition' }>;

/** Describes what each kind of cut does to the traffic on a link. */
export const cutDescriptions: Readonly<Record<Partition['cut'], string>> = {
  close: 'connections closed',
  'black-hole': 'bytes lost',
  hold: 'bytes held back',
};

/** Describes which nodes each partition shape separates. */
export const shapeDescriptions: Readonly<Record<Partition['shape'], string>> = {
  isolate: 'one side against the rest',
  'one-way': 'cut in one direction',
  halves: 'split into two halves',
  bridge: 'two halves joined by one node',
  'majorities-ring': 'each node sees a different majority',
  'no-quorum': 'the leader one voter short of a quorum',
};

const arrows = { outbound: '→', inbound: '←', both: '↔' };

/** Returns a short description for a progress line or a chart label, such as `isolate n3 (bytes lost)`. */
export function describeFault(fault: Fault, nodes: readonly string[]): string {
  const targets = nodes.length > 0 ? nodes.join('+') : fault.target;
  const how = 'cut' in fault ? ` (${cutDescriptions[fault.cut]})` : '';
  const others = 'others' in fault ? fault.others : undefined;
  switch (fault.kind) {
    case 'partition':
      if (others !== undefined) return `cut ${targets} ${arrows[fault.direction ?? 'both']} ${others}${how}`;
      if (fault.shape === 'isolate') return `isolate ${targets}${how}`;
      if (fault.shape === 'one-way') return `cut ${fault.direction ?? ''} ${targets}${how}`;
      return `${shapeDescriptions[fault.shape]}${how}`;
    case 'latency':
      return `latency ${targets} ${fault.latencyMs}±${fault.jitterMs} ms`;
    case 'bandwidth':
      return `bandwidth ${targets} ${fault.kilobytesPerSecond} kB/s`;
    case 'slicer':
      return `messages of ${targets} in chunks of ${fault.averageBytes} B`;
    case 'reset':
      return `reset ${targets} every ${fault.afterMs} ms`;
    case 'lost-requests':
    case 'lost-answers':
      return `${fault.kind} ${targets}${how}`;
    case 'kill':
      return `${fault.graceful === true ? 'stop' : 'kill'} ${targets}`;
    case 'pause':
    case 'snapshot':
      return `${fault.kind} ${targets}`;
    case 'fall-behind':
      return `${targets} falls behind${how}`;
    case 'power-cut':
      return `power cut at ${targets}`;
    case 'stalled-disk':
      return `disk of ${targets} stalls`;
    case 'failing-disk':
      return `disk of ${targets} is ${fault.how}`;
    case 'corrupt':
      return `file damage at ${targets} (${fault.how})`;
    case 'maintenance-kill':
      return `kill ${targets} during maintenance`;
    case 'membership':
      return describeChange(fault, nodes) + (fault.learner === true ? ' as a learner' : '');
    case 'transfer':
      return `transfer to ${targets}`;
    case 'quiet':
      return `quiet phase with ${targets}`;
    case 'rest':
      return `no client requests to ${targets}`;
    case 'burst':
      return `${fault.count} ${fault.of}${fault.count === 1 ? '' : 's'} at ${targets}`;
    case 'held-connection':
      return `hold ${fault.all ? 'connections' : 'a connection'} ${targets} → ${others ?? 'all'}${fault.resets ? ' (sender reset)' : ''}`;
    case 'message': {
      const which = fault.answer === true ? `response to ${fault.of}` : fault.of;
      const { nth = 1, upTo = 1 } = fault;
      const count = `${nth > 1 ? `, number ${nth}` : ''}${upTo > 1 ? `, up to ${upTo} times` : ''}`;
      return `${fault.how} ${which} from ${targets}${others === undefined ? '' : ` to ${others}`}${count}`;
    }
  }
}

const eventDescriptions: Readonly<Record<EventName, string>> = {
  campaigns: 'requests the vote of PEER',
  votes: 'votes for PEER',
  'is-elected': 'is elected',
  'steps-down': 'steps down',
  appends: 'sends new entries to PEER',
  'appends-configuration': 'sends a new configuration to PEER',
  acknowledges: 'acknowledges entries from PEER',
  rejects: 'rejects AppendEntries from PEER',
  commits: 'announces a commit to PEER',
  'sends-snapshot': 'sends a snapshot to PEER',
  'installs-snapshot': 'accepts a snapshot from PEER',
};

/** Returns a clause such as `n2 votes for n1`. */
export function describeEvent({ name, node, peer }: ProtocolEvent): string {
  return `${node} ${eventDescriptions[name].replace('PEER', peer)}`;
}

/** Returns the fault's name in one or two words, for narrow labels. */
export function nameFault({ kind }: Fault): string {
  return kind === 'slicer' ? 'small chunks' : kind.replace('-', ' ');
}

function describeChange(
  { change, target }: Extract<Fault, { kind: 'membership' }>,
  nodes: readonly string[],
): string {
  if (change !== 'replace') return `${change} ${nodes.length > 0 ? nodes.join('+') : target}`;
  const leaving = nodes.slice(0, -1).join('+');
  return `replace ${leaving === '' ? target : leaving} with ${nodes.at(-1) ?? 'a spare'}`;
}
