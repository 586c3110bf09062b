/**
 * A variant is a behaviour that Raft allows and that the reference node does not have. Variants can be
 * combined freely, and the result is always a correct node. `lab/support/variants.json` describes each.
 */
import type { Effects, Input } from '../core/effects.ts';
import type { Outgoing } from '../core/messages.ts';
import { Raft } from '../core/raft.ts';
import type { Rules } from '../core/rules.ts';
import type { RaftOptions, State } from '../core/state.ts';
import { withMessages } from '../mutants/interceptors.ts';
import type { ChangeParts, Mutation } from '../mutants/mutant.ts';
import type { Composition } from '../runtime/composition.ts';

export type Step = (input: Input) => void;

/** The points at which a variant intercepts the Raft core. */
export interface Hooks {
  /** Handles an input in place of the core. `next` passes an input on to the core. */
  readonly step?: (input: Input, next: Step) => void;
  /** Runs before the core computes the effects of a batch of inputs. */
  readonly beforeEffects?: (next: Step) => void;
  /** Returns the messages to send in place of one that the core wants to send. */
  readonly send?: (outgoing: Outgoing) => readonly Outgoing[];
}

export interface Variant {
  /** Other variants without which this one would not be correct. They are switched on too. */
  readonly needs?: readonly string[];
  readonly rules?: Partial<Rules>;
  readonly tune?: Composition['tune'];
  /** Changes the options with which the core is created. */
  readonly options?: (options: RaftOptions) => Partial<RaftOptions>;
  /** Called at each start of the node, so the hooks can keep volatile state in their closure. */
  readonly hooks?: (state: State) => Hooks;
  /** Replacements for components other than the core. */
  readonly parts?: ChangeParts;
}

/** Variants by name, as passed to `--variant`. */
export type Variants = Readonly<Record<string, Variant>>;

/**
 * Merges variants into one change of the reference node. Each variant wraps those before it: it sees inputs
 * earlier and outgoing messages later, and it wins if both change the same setting.
 */
export function merge(variants: readonly Variant[]): Mutation {
  return {
    rules: variants.reduce<Partial<Rules>>((all, { rules }) => ({ ...all, ...rules }), {}),
    parts: (reference) => ({
      ...variants.reduce((all, { parts }) => ({ ...all, ...parts?.(all) }), reference),
      tune: (configured) => variants.reduce((tuning, { tune }) => tune?.(tuning) ?? tuning, configured),
      createRaft: (options) => new VariantRaft(options, variants),
    }),
  };
}

class VariantRaft extends Raft {
  /** The hooks of each variant, with the function that passes an input to the variants inside it. */
  readonly #layers: { readonly hooks: Hooks; readonly next: Step }[] = [];
  readonly #outermost: Step;

  constructor(given: RaftOptions, variants: readonly Variant[]) {
    super(variants.reduce((all, { options }) => ({ ...all, ...options?.(all) }), given));
    let outermost: Step = (input) => super.step(input);
    for (const hooks of variants.flatMap((variant) => variant.hooks?.(this.state) ?? [])) {
      const next = outermost;
      const { step } = hooks;
      this.#layers.push({ hooks, next });
      if (step !== undefined) outermost = (input) => step(input, next);
    }
    this.#outermost = outermost;
  }

  override step(input: Input, nowMs = 0): void {
    this.state.nowMs = Math.max(this.state.nowMs, nowMs);
    this.#outermost(input);
  }

  override takeEffects(): Effects {
    for (const { hooks, next } of this.#layers) hooks.beforeEffects?.(next);
    const effects = super.takeEffects();
    if (effects.send.length === 0 && effects.append === null) return effects;
    return this.#layers.reduce(
      (changed, { hooks: { send } }) => (send === undefined ? changed : withMessages(changed, send)),
      effects,
    );
  }
}
