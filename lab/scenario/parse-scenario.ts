/** The parser of scenarios (docs/reference/scenario-files.md). Its time is linear in the length of the text. */
import { actionVerbs, type Action } from './actions/action.ts';
import { newName, roleNames } from './actions/naming.ts';
import { whyUnavailable } from './clock-modes.ts';
import { Effects, endingOf } from './effects.ts';
import { faultVerbs, readFault } from './fault-verbs.ts';
import type { Fault, FaultKind } from './fault.ts';
import { whyIncompatible, whyUnfit } from './fits-cluster.ts';
import { Line, LineError, type Nodes } from './line.ts';
import { nodesMax, numberedNodes } from './node-ids.ts';
import { readLines, scenarioError } from './read-lines.ts';
import { clockedTimes, type Scenario, type ScenarioLine, type Settings } from './scenario.ts';
import { settingVerbs, withSettings } from './settings.ts';

export interface ParseOptions {
  /** What errors call the text. */
  readonly file?: string;
  /** The number of voters, unless the text gives it. Default 3. */
  readonly nodes?: number;
  /** The nodes' longest election timeout on a shared clock, which is the unit `timeouts`. Default 300. */
  readonly timeoutMs?: number;
  /** If set, this gets the number of each line that can have no effect, and such a line is no error. */
  readonly onNoEffect?: (line: number) => void;
}

/** @throws FileError with every invalid line */
export function parseScenario(text: string, options: ParseOptions = {}): Scenario {
  const { file = 'scenario' } = options;
  const parser = new Parser(options);
  const lines = readLines(text, file, (line, number) => parser.add(line, number));
  const { settings, actions, spares, changesJointly, effects } = parser;
  if (actions.length === 0) throw scenarioError(file, 'the scenario has no action');
  const { endsFaultsPartly } = effects;
  return { ...settings, text: lines.join('\n'), actions, spares, changesJointly, endsFaultsPartly };
}

/** Parses the actions that a generator or a shrinker has written. */
export function scenarioFrom(settings: Partial<Settings>, lines: readonly string[]): Scenario {
  return parseScenario(withSettings(lines.join('\n'), settings));
}

const keysOf = <Table extends object>(table: Table): (keyof Table)[] => Object.keys(table) as (keyof Table)[];
const isIn = <Table extends object>(table: Table, key: PropertyKey): key is keyof Table => key in table;
const verbs = [...faultVerbs, ...keysOf(actionVerbs), ...keysOf(settingVerbs)];

/** Whether the first line that is no comment begins with a verb. In YAML, a colon would follow it. */
export function looksLikeScenario(text: string): boolean {
  const [, word] = /^[^\S\r\n]*(?:try[ \t]+)?([^#\s]\S*(?:[ \t]+:)?)/m.exec(text) ?? [];
  return verbs.some((verb) => verb === word);
}

/** Returns the three lines for which a fault with `for TIME` stands. Their actions share its line number. */
function withoutDuration(written: string, number: number): readonly [string, string, string] | undefined {
  const found = /\sfor\s+(\d.*)/.exec(written);
  if (found === null) return undefined;
  const [fault, time] = [written.slice(0, found.index).trimEnd(), found[1]];
  const own = /\sas\s+(\S+)$/.exec(fault)?.[1];
  const label = own ?? `line-${number}`;
  const end = /^try\s/.test(fault) ? 'try end' : 'end';
  return [own === undefined ? `${fault} as ${label}` : fault, `sleep ${time}`, `${end} ${label}`];
}

class Parser {
  readonly actions: ScenarioLine[] = [];
  readonly effects = new Effects();
  settings: Settings;
  spares = 0;
  changesJointly = false;
  readonly #options: ParseOptions;
  /** Whether each name can stand for several nodes. */
  readonly #names = new Map<string, boolean>(roleNames.map((name) => [name, name !== 'leader']));
  readonly #kinds = new Set<FaultKind>();

  constructor(options: ParseOptions) {
    this.#options = options;
    this.settings = { clocks: 'shared', nodes: options.nodes ?? 3 };
  }

  add(text: string, number: number): void {
    const { clocks, nodes } = this.settings;
    const timeoutMs = clocks === 'separate' ? clockedTimes.electionMs[1] : (this.#options.timeoutMs ?? 300);
    const scope = { names: this.#names, size: nodes + this.spares, timeoutMs };
    const line = new Line(text, scope);
    if (line.peek() === undefined) return;
    const isOptional = line.has('try');
    const verb = line.oneOf(verbs, 'an action, such as kill, write or wait');
    if (isIn(settingVerbs, verb)) {
      this.#set(verb, line);
      return;
    }
    const timed = isIn(actionVerbs, verb) ? undefined : withoutDuration(line.written, number);
    if (timed !== undefined) {
      const [fault, ...rest] = timed;
      this.add(fault, number);
      const begun = this.actions.at(-1);
      if (clocks === 'separate' || (begun?.kind === 'inject' && endingOf(begun.fault) === undefined))
        throw new LineError(
          '"for" needs a fault that lasts, on one clock; write "sleep" in a line of its own',
        );
      for (const each of rest) this.add(each, number);
      return;
    }
    if (verb === 'add' || verb === 'add-learner') scope.size = nodesMax;
    const action: Action = isIn(actionVerbs, verb)
      ? actionVerbs[verb](line, isOptional)
      : { kind: 'inject', fault: readFault(verb, line), ...(line.has('as') && { label: newName(line) }) };
    this.#declare(action);
    line.requireEnd();
    const invalid = whyUnavailable(action, this.settings) ?? this.#whyInvalid(action);
    if (invalid !== undefined) throw new LineError(invalid);
    const mayMiss = isOptional || this.effects.isImplied(action);
    this.actions.push({ ...action, line: number, text: line.written, verb, isOptional: mayMiss });
    const reason = this.effects.add(action, isOptional);
    if (reason === undefined || mayMiss) return;
    if (this.#options.onNoEffect === undefined)
      throw new LineError(
        `this line has no effect: ${reason}. To keep the line as it is, put "try" before it`,
      );
    this.#options.onNoEffect(number);
  }

  #set(verb: keyof typeof settingVerbs, line: Line): void {
    if (this.actions.length > 0) throw new LineError(`${verb} must come before the first action`);
    const settings = { ...this.settings, ...settingVerbs[verb](line) };
    line.requireEnd();
    if (settings.clocks === 'separate' && settings.rate !== undefined)
      throw new LineError('separate clocks have no random clients; remove the line "rate"');
    if (settings.clocks === 'separate' && settings.copies !== undefined)
      throw new LineError('a run with separate clocks repeats exactly; remove the line "copies"');
    if (settings.clocks === 'shared' && settings.clerks !== undefined)
      throw new LineError('clerks need separate clocks; begin the file with "clocks separate"');
    this.settings = settings;
  }

  /** Notes the names and the nodes that the action introduces. */
  #declare(action: Action): void {
    const { nodes } = this.settings;
    if (action.kind === 'let') {
      const { name, selector, count } = action;
      this.#names.set(name, count !== 1 && ['followers', 'minority', 'voters'].includes(selector));
      if (selector === 'spare') this.spares += 1;
    }
    if (action.kind === 'inject' && action.fault.kind === 'membership') {
      const { target } = action.fault;
      this.spares = Math.max(this.spares, numberedNodes(nodesMax).indexOf(target) + 1 - nodes);
      this.changesJointly ||= this.#whyNotOne(target) !== undefined;
    }
    this.spares = Math.min(this.spares, nodesMax - nodes);
  }

  #whyInvalid(action: Action): string | undefined {
    if ('node' in action) return this.#whyNotOne(action.node);
    if (action.kind !== 'inject') return undefined;
    const { kind } = action.fault;
    const reason = this.#whyUnfit(action.fault) ?? whyIncompatible([...this.#kinds, kind]);
    if (reason === undefined) this.#kinds.add(kind);
    return reason;
  }

  #whyUnfit(fault: Fault): string | undefined {
    if (fault.kind === 'membership')
      return fault.change === 'add' ? this.#whyNotOne(fault.target) : undefined;
    const unfit = whyUnfit(fault, this.settings.nodes + this.spares);
    return unfit ?? (fault.kind === 'transfer' ? this.#whyNotOne(fault.target) : undefined);
  }

  #whyNotOne(nodes: Nodes): string | undefined {
    return nodes.includes('+') || this.#names.get(nodes) === true
      ? `this action takes one node, but "${nodes.replaceAll('+', ' ')}" can be several`
      : undefined;
  }
}
