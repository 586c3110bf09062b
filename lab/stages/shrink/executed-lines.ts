/** Reads from a history which lines of its scenarios ran, and what each of them did. */
import type { Facts } from '../../check/facts/facts.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { isRequest, type Fault } from '../../formats/plan/plan.ts';
import { quietPhaseName } from '../../formats/plan/scenario/planned-scenario.ts';
import { endingVerbs } from '../../scenario/actions/endings.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';

export interface LineRecord {
  /** The text may differ from the original, so that it means the same among the lines of other scenarios. */
  readonly action: ScenarioLine;
  /** The position of its scenario among those that ran. */
  readonly scenario: number;
  readonly fromNs: number;
  /** When the next line began. */
  toNs: number;
  /** The node that last claimed to lead, in the highest term. */
  readonly leader: NodeId | undefined;
  /** The faults that it began, with nodes in place of names. */
  readonly begun: Fault[];
  /** The lines whose faults it ended. */
  readonly ended: LineRecord[];
}

/** As in a run, each scenario begins on a recovered cluster. */
const betweenScenarios = parseScenario('try end\ntry latency none\ntry converge').actions;
/** Long enough for the runner to suspect a stall. */
const operationLimit = '12 timeouts';

/** Returns the lines that had begun by this time, as those of one scenario. */
export function executedLines({ plan, history }: Facts, untilNs: number): LineRecord[] {
  const scenarios = new Map((plan.scenarios ?? []).map(({ name, text }) => [name, text]));
  const lines: LineRecord[] = [];
  const owners = new Map<string, LineRecord>();
  const leadership = new Leadership();
  let current = { name: '', position: -1, actions: [] as readonly ScenarioLine[] };
  let running: LineRecord | undefined;
  let next = 0;

  function begin(action: ScenarioLine, fromNs: number): void {
    const { leader } = leadership;
    running = { action, scenario: current.position, fromNs, toNs: Infinity, leader, begun: [], ended: [] };
    lines.push(running);
  }

  for (const event of history) {
    if (event.time > untilNs) break;
    leadership.see(event);
    if (event.f === 'scenario') {
      const { name, stage, line } = event.value;
      if (running !== undefined) running.toNs = event.time;
      running = undefined;
      if (stage !== 'runs' || (name === quietPhaseName && scenarios.size > 1)) continue;
      // A scenario that needs a snapshot install may begin again.
      if (
        name !== current.name ||
        (line === current.actions[0]?.line && current.actions[next]?.line !== line)
      ) {
        const { actions } = parseScenario(scenarios.get(name) ?? 'converge', {
          nodes: plan.voters.length,
          onNoEffect: () => undefined,
        });
        if (lines.length > 0) separate(lines, event.time);
        const position = current.position + 1;
        current = { name, position, actions: position === 0 ? actions : withOwnNames(actions) };
        next = 0;
      }
      // A fault with `for` has three actions in one line.
      const at =
        current.actions[next]?.line === line ? next : current.actions.findIndex((each) => each.line === line);
      const action = current.actions[at];
      next = at + 1;
      if (action !== undefined) begin(asOptional(action), event.time);
    } else if (event.process === 'nemesis') {
      const { step, stage, fault } = event.value;
      const owner = owners.get(step) ?? (stage === 'begins' ? ownerOf(fault, running, lines) : undefined);
      if (owner !== undefined && !owners.has(step)) owner.begun.push(fault);
      if (owner !== undefined) owners.set(step, owner);
      if (owner !== undefined && stage === 'ends' && running !== undefined && endsFaults(running.action))
        running.ended.push(owner);
    }
  }
  return lines;
}

/** The faults that are left at the end of a scenario end during its last line too, whatever that is. */
function endsFaults({ kind }: ScenarioLine): boolean {
  return kind in endingVerbs || kind === 'elect' || kind === 'quiet';
}

/** A request is sent in the background, and so may begin during a later line. */
function ownerOf(
  fault: Fault,
  running: LineRecord | undefined,
  lines: readonly LineRecord[],
): LineRecord | undefined {
  if (running === undefined || !isRequest(fault)) return running;
  return lines.findLast(({ action }) => action.kind === 'inject' && action.fault.kind === fault.kind);
}

/** Adds the lines that do what the lab did after the last scenario. */
function separate(lines: LineRecord[], atNs: number): void {
  const { scenario = 0, leader } = lines.at(-1) ?? {};
  const active = activeLines(lines);
  const hasLatency = lines.some((line) => line.scenario === scenario && line.action.kind === 'latency');
  for (const action of betweenScenarios.filter(({ kind }) => kind !== 'latency' || hasLatency)) {
    const ended = action.kind === 'end' ? active : [];
    lines.push({ action, scenario, fromNs: atNs, toNs: atNs, leader, begun: [], ended });
  }
}

/** Returns the lines whose faults none of these lines has ended. A request needs no end. */
export function activeLines(lines: readonly LineRecord[]): LineRecord[] {
  const ended = new Set(lines.flatMap((line) => line.ended));
  return lines.filter((line) => !ended.has(line) && line.begun.some((fault) => !isRequest(fault)));
}

/**
 * Returns the lines that had an effect: not a fault that never began, and not the end of one that these lines lack.
 * The last line may have been cut short.
 */
export function withEffect(lines: readonly LineRecord[]): LineRecord[] {
  return lines.filter(({ action, begun, ended, toNs }) => {
    if (toNs === Infinity || begun.length > 0) return true;
    return action.kind in endingVerbs ? ended.some((line) => lines.includes(line)) : action.kind !== 'inject';
  });
}

class Leadership {
  leader: NodeId | undefined;
  #term = 0;

  see(event: HistoryEvent): void {
    if (event.f !== 'status' && event.f !== 'partial-status') return;
    const { role, term = 0 } = event.value.status;
    if (role === 'leader' && term >= this.#term) [this.leader, this.#term] = [event.node, term];
  }
}

/** After an edit, a line may succeed only because of the bug. The scenario must still pass on a fixed node. */
function asOptional(action: ScenarioLine): ScenarioLine {
  if (action.isOptional || !['wait', 'elect', 'converge', 'perform'].includes(action.kind)) return action;
  // Without a limit, an operation with `try` would be sent only once.
  const limit = action.kind === 'perform' && action.withinMs === undefined ? ` within ${operationLimit}` : '';
  return { ...action, isOptional: true, text: `try ${action.text}${limit}` };
}

/** `let a = follower` avoids the nodes that have a name, but those of an earlier scenario must not count. */
function withOwnNames(actions: readonly ScenarioLine[]): ScenarioLine[] {
  const names = new Set<string>();
  return actions.map((action) => {
    if (action.kind !== 'let') return action;
    const taken = [...names].join(' ') || 'leader';
    names.add(action.name);
    if (action.count === undefined || action.except !== undefined) return action;
    return { ...action, except: taken.replaceAll(' ', '+'), text: `${action.text} except ${taken}` };
  });
}
