/** Compiles the text of a scenario (docs/reference/scenario-files.md) into the steps of a round, and the actions around them. */
import type { Feature } from '../features.ts';
import { whyUnfit } from '../../../scenario/fits-cluster.ts';
import {
  affectsLinks,
  faultTraits,
  isRequest,
  pausesNodes,
  restartsNodes,
  votersMax,
  type Fault,
  type Step,
} from '../plan.ts';
import { actionVerbs, newName } from './action-verbs.ts';
import { roleNames, type PlannedScenario, type ScenarioAction } from './actions.ts';
import { faultVerbs, readFault } from '../../../scenario/fault-verbs.ts';
import { Line, LineError } from '../../../scenario/line.ts';
import { hasSeparateClocks, readLines, scenarioError } from '../../../scenario/read-lines.ts';
import { leaveLatestWriteWith } from './two-majorities.ts';

export interface CompiledScenario {
  readonly scenario: PlannedScenario;
  /** Their times are placeholders. */
  readonly steps: readonly Step[];
  /** The number of voters. */
  readonly nodes: number;
  readonly rate: number | undefined;
}

export interface CompileOptions {
  readonly name: string;
  /** The number of voters, unless the text gives it. */
  readonly nodes: number;
  /** The nodes' longest election timeout. */
  readonly timeoutMs: number;
  /** The start of the steps' ids. */
  readonly idPrefix?: string;
}

/** The faults that each verb ends, and what an error calls them. */
const endings = {
  heal: [affectsLinks, 'network fault'],
  restart: [restartsNodes, 'kill or power cut'],
  resume: [pausesNodes, 'pause'],
  'start-clients': [({ kind }: Fault) => kind === 'rest', 'stop-clients'],
} as const;

const keysOf = <Table extends object>(table: Table): (keyof Table)[] => Object.keys(table) as (keyof Table)[];
const verbs = [
  ...faultVerbs,
  ...keysOf(actionVerbs),
  ...keysOf(endings),
  'end',
  'elect',
  'nodes',
  'rate',
] as const;

/** @throws FileError with every invalid line */
export function compileScenario(
  written: string,
  options: CompileOptions,
  file = options.name,
): CompiledScenario {
  if (hasSeparateClocks(written))
    throw scenarioError(file, 'a scenario with separate clocks is not a plan; run it with "raft-lab replay"');
  const compiler = new Compiler(options);
  const lines = readLines(written, file, (text, number) => compiler.add(text, number));
  const { steps, actions, features, nodes, rate } = compiler;
  if (steps.length === 0) throw scenarioError(file, 'the scenario injects no fault');
  return {
    scenario: { name: options.name, text: lines.join('\n'), features: [...features], actions },
    steps,
    nodes,
    rate,
  };
}

type Origin = Pick<ScenarioAction, 'isOptional'> & { readonly line: number };

class Compiler {
  readonly steps: Step[] = [];
  readonly actions: ScenarioAction[] = [];
  readonly features = new Set<Feature>();
  nodes: number;
  rate: number | undefined;
  readonly #options: CompileOptions;
  /** Whether each name can stand for several nodes. */
  readonly #names = new Map<string, boolean>(roleNames.map((name) => [name, name !== 'leader']));
  /** The faults that no line has ended yet, with their labels. */
  readonly #active = new Map<Step, string | undefined>();

  constructor(options: CompileOptions) {
    this.#options = options;
    this.nodes = options.nodes;
  }

  add(text: string, number: number): void {
    const line = new Line(text, { names: this.#names, size: this.nodes, timeoutMs: this.#options.timeoutMs });
    if (line.peek() === undefined) return;
    const origin: Origin = { line: number, ...(line.has('try') && { isOptional: true }) };
    const verb = line.oneOf(verbs, 'an action, such as kill, write or wait');
    const isIn = <Word extends string>(words: readonly Word[], word: string): word is Word =>
      words.some((each) => each === word);
    if (isIn(faultVerbs, verb))
      this.#inject(readFault(verb, line), line.has('as') ? newName(line) : undefined, origin);
    else if (isIn(keysOf(actionVerbs), verb))
      this.#act({ ...actionVerbs[verb](line, origin.isOptional === true), ...origin });
    else if (isIn(keysOf(endings), verb)) this.#end(this.#faultsOn(line, verb), origin);
    else if (verb === 'end') this.#end(this.#labelled(line), origin);
    else if (verb === 'elect') this.#elect(line.nodes(), number);
    else if (this.actions.length > 0) throw new LineError(`${verb} must come before the first action`);
    else this[verb] = line.count(verb === 'nodes' ? votersMax : 100_000);
    line.requireEnd();
  }

  #act(action: ScenarioAction): void {
    if (action.kind === 'let')
      this.#names.set(
        action.name,
        action.count !== 1 && ['followers', 'minority', 'voters'].includes(action.selector),
      );
    if (
      action.kind === 'wait' &&
      action.until === 'done' &&
      !this.steps.some(({ fault }) => isRequest(fault))
    )
      throw new LineError('no earlier line requests a membership change, a snapshot or a transfer');
    this.actions.push(action);
  }

  #inject(fault: Fault, label: string | undefined, origin: Origin): void {
    const { name, idPrefix = 's' } = this.#options;
    const { feature, affects } = faultTraits[fault.kind];
    const unfit = fault.kind === 'membership' ? undefined : whyUnfit(fault, this.nodes);
    if (unfit !== undefined) throw new LineError(unfit);
    if (fault.kind === 'transfer' || (fault.kind === 'membership' && fault.change === 'add'))
      this.#requireOne(fault.target);
    if (feature !== null && !(feature === 'rpc' && origin.isOptional === true)) this.features.add(feature);
    if (feature === 'membership' && this.#isSeveral(fault.target)) this.features.add('joint');
    // With a step for each name, the nodes can return one by one.
    for (const target of affects === 'processes' || affects === 'disks'
      ? fault.target.split('+')
      : [fault.target]) {
      const step = {
        id: `${idPrefix}${this.steps.length + 1}`,
        afterMs: 0,
        round: name,
        fault: { ...fault, target },
        forMs: 1,
      };
      this.steps.push(step);
      if (!isRequest(fault)) this.#active.set(step, label);
      this.actions.push({ kind: 'inject', step: step.id, ...origin });
    }
  }

  #end(steps: readonly Step[], origin: Origin): void {
    for (const step of steps) this.#active.delete(step);
    if (steps.length > 0) this.actions.push({ kind: 'end', steps: steps.map(({ id }) => id), ...origin });
  }

  #faultsOn(line: Line, verb: keyof typeof endings): Step[] {
    const [matches, what] = endings[verb];
    const active = [...this.#active.keys()].filter(({ fault }) => matches(fault));
    if (line.peek() === undefined) return active;
    const given = line.nodes().split('+');
    const namesOf = ({ fault }: Step): string[] => fault.target.split('+');
    const ended = active.filter((step) => namesOf(step).every((name) => given.includes(name)));
    const unaffected = given.find((name) => !ended.flatMap(namesOf).includes(name));
    if (unaffected === undefined) return ended;
    const targets = active.map((step) => `"${namesOf(step).join(' ')}"`).join(' or ');
    throw new LineError(
      `no active ${what} has the target ${unaffected}${targets === '' ? '' : `; name it as its line does: ${targets}`}`,
    );
  }

  #labelled(line: Line): Step[] {
    const known = [...this.#active.values()].filter((label) => label !== undefined);
    const labels: (string | undefined)[] = [];
    do labels.push(line.oneOf(known, 'the label that "as" gave to an active fault'));
    while (line.peek() !== undefined);
    return [...this.#active].flatMap(([step, label]) => (labels.includes(label) ? step : []));
  }

  /** Leaves the node in a majority in which no other has the latest entry. Any Raft must then elect it. */
  #elect(node: string, line: number): void {
    this.#requireOne(node);
    const [behind, ahead] = [`behind-${line}`, `ahead-${line}`];
    const lines = [
      ...leaveLatestWriteWith(node, 'elect', behind, ahead),
      `heal ${behind}`,
      'write elect',
      `heal ${ahead}`,
      `wait ${node} leads within 2 timeouts`,
    ];
    for (const text of lines) this.add(text, line);
    for (const name of [behind, ahead]) this.#names.delete(name);
  }

  #isSeveral(target: string): boolean {
    return target.includes('+') || this.#names.get(target) === true;
  }

  #requireOne(target: string): void {
    if (this.#isSeveral(target))
      throw new LineError(`this action takes one node, but "${target.replaceAll('+', ' ')}" can be several`);
  }
}
