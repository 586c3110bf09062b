/** A cluster of reference nodes that the user controls. */
import { raftRules } from '../../../check/rules/rules.ts';
import type { DiagramMark } from '../../../explain/diagram/moment.ts';
import { mutantNamed } from '../../../support/mutants.ts';
import { Moments } from '../../../sim/moments.ts';
import { mutantImplementations } from '../../../sim/reference/mutant-implementations.ts';
import { referenceCluster, type ReferenceProgram } from '../../../sim/reference/reference-program.ts';
import type { ChangedNode } from '../../../sim/reference/world.ts';
import type { Setup, TimedAction } from './actions.ts';
import { conditions, ManualRun, planOf } from './manual-run.ts';
import { actsUpTo, nodeNames } from './setup.ts';

export class Experiment extends ManualRun {
  readonly moments = new Moments(nodeNames);
  /**
   * The Raft rules that the user has disabled. Each rule is stored as the name of a mutant: a faulty node
   * that breaks this rule.
   */
  readonly disabledRules = new Set<string>();
  readonly #program: ReferenceProgram;
  readonly #rules: ReferenceProgram['rules'];

  /** @param changed what the nodes run if the setup names no mutant; by default, the reference node */
  constructor(setup: Setup, acts: readonly TimedAction[] = [], changed?: ChangedNode) {
    const { mutant, entriesMax = Infinity, flushMs = 2 } = setup;
    const { network, disk } = conditions;
    const cluster = referenceCluster({
      ...planOf(setup),
      conditions: {
        ...conditions,
        network: { ...network, appendEntriesMax: entriesMax },
        disk: { ...disk, flushMs: [flushMs, 1] },
      },
      keepGoing: true,
      mutant: mutant === undefined ? changed : mutantNamed(mutant),
    });
    super(setup, acts, cluster);
    this.#program = cluster.program;
    this.#rules = { ...this.#program.rules };
    cluster.onEvent((event, atNs) => {
      this.moments.take(event, atNs);
      this.runDigest.event(event, atNs);
      if (event.kind !== 'violation' || event.rule === 'core') return;
      const { says, source } = raftRules[event.rule];
      this.alerts.rule ??= { atNs, message: `${event.message} ${says}`, source, ruleName: event.rule };
    });
  }

  /**
   * Returns a new experiment that replays this one up to `untilNs`. The user can then continue it with
   * different actions.
   */
  async fork(untilNs: number): Promise<Experiment> {
    const copy = new Experiment(this.setup, actsUpTo(this.acts, untilNs));
    await copy.runTo(untilNs);
    return copy;
  }

  protected mark(mark: DiagramMark): void {
    this.moments.mark(mark);
  }

  protected switchRule(rule: string, isEnabled: boolean): void {
    if (isEnabled) this.disabledRules.delete(rule);
    else this.disabledRules.add(rule);
    const disabledRules = [...this.disabledRules].map(
      (name) => mutantImplementations.get(mutantNamed(name).name)?.rules,
    );
    Object.assign(this.#program.rules, this.#rules, ...disabledRules);
  }
}
