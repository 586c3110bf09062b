/** Writes one fault of a history as lines of a scenario. */
import type { StepTimes } from '../../check/facts/steps.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { splitTargets } from '../../run/nemesis/membership.ts';

/** Returns the words that stand for these nodes. */
export type Naming = (nodes: readonly NodeId[]) => string;

/** Returns the lines that begin the fault. A request has `try`, because a plan does not wait for its response. */
export function faultLines({ fault, nodes, rules }: StepTimes, name: Naming): string[] {
  const target = fault.target === 'all' ? 'all' : name(nodes);
  const peers = rules.flatMap(({ flow: { from, to } }) =>
    'direction' in fault && fault.direction === 'inbound' ? from : nodes.includes(from) ? to : [],
  );
  const others = 'others' in fault && fault.others !== undefined ? name([...new Set(peers)]) : undefined;
  switch (fault.kind) {
    case 'kill':
      return [`${fault.graceful === true ? 'stop' : 'kill'} ${target}`];
    case 'pause':
    case 'maintenance-kill':
    case 'power-cut':
      return [`${fault.kind} ${target}`];
    case 'stalled-disk':
      return [`stall-disk ${target}`];
    case 'snapshot':
    case 'transfer':
    case 'fall-behind':
      return [`try ${fault.kind} ${target}`];
    case 'burst':
      return [`send ${fault.count} ${fault.of}s to ${target}`];
    case 'quiet':
      return ['converge'];
    case 'membership': {
      const { leaving, joining } = splitTargets(fault, nodes);
      return [
        ...joining.map((node) => `try ${fault.learner ? 'add-learner' : 'add'} ${name([node])}`),
        ...(leaving.length === 0
          ? []
          : [`try ${fault.change === 'demote' ? 'demote' : 'remove'} ${name(leaving)}`]),
      ];
    }
    default:
      return [shortForm(fault, target, others) ?? generalForm(fault, target, others)];
  }
}

/** Returns the lines that undo a membership change, as a plan does at the end of its step. */
export function revertingLines({ fault, nodes }: StepTimes, name: Naming): string[] {
  if (fault.kind !== 'membership' || fault.stays === true) return [];
  const { leaving, joining } = splitTargets(fault, nodes);
  return [
    ...leaving.map((node) => `try add ${name([node])}`),
    ...joining.map((node) => `try remove ${name([node])}`),
  ];
}

function shortForm(fault: Fault, target: string, others: string | undefined): string | undefined {
  if (fault.kind === 'corrupt' && fault.how === 'wipe') return `wipe ${target}`;
  if (fault.kind === 'corrupt' && (fault.file ?? fault.at) === undefined)
    return `corrupt ${target} by ${fault.how}`;
  if (fault.kind === 'rest' && target === 'all') return 'stop-clients';
  if (fault.kind === 'message' && fault.nth === undefined && fault.entries !== false) {
    const { how, upTo = 1, of, entries, answer } = fault;
    const messages = `${upTo} ${of}${entries ? ' entries' : ''}${answer ? ' responses' : ''}`;
    return `${how === 'lose' ? 'drop' : how} ${messages} from ${target}${others === undefined ? '' : ` to ${others}`}`;
  }
  if (fault.kind !== 'partition') return undefined;
  const by = fault.cut === 'black-hole' ? '' : ` by ${fault.cut}`;
  if (fault.shape === 'isolate')
    return `isolate ${target}${others === undefined ? '' : ` from ${others}`}${by}`;
  if (fault.shape !== 'one-way') return undefined;
  const ends = [target, others ?? 'all'];
  return `cut ${(fault.direction === 'inbound' ? ends.toReversed() : ends).join(' -> ')}${by}`;
}

function generalForm({ kind, ...fields }: Fault, target: string, others: string | undefined): string {
  const written = Object.entries({ ...fields, target: undefined, others }).flatMap(([field, value]) =>
    value === undefined ? [] : `${field}=${field === 'file' ? JSON.stringify(value) : value}`,
  );
  return ['inject', kind, target, ...written].join(' ');
}
