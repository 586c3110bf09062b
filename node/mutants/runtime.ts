/** Mutants with a correct core, whose driver performs the effects in the wrong order. */
import type { Effects } from '../core/effects.ts';
import { Driver } from '../runtime/driver.ts';
import type { ChangeParts, Mutations } from './mutant.ts';

const nothing: Effects = {
  send: [],
  append: null,
  install: null,
  restore: null,
  snapshotWanted: false,
  apply: [],
  reads: [],
  refused: [],
  changes: [],
};

/**
 * Makes the driver perform one kind of effect (serving reads or applying entries) before all other effects.
 */
function doesFirst(name: 'reads' | 'apply'): ChangeParts {
  class WrongOrder extends Driver {
    protected override carryOut(effects: Effects): void {
      super.carryOut({ ...nothing, [name]: effects[name] });
      super.carryOut({ ...effects, [name]: [] });
    }
  }
  return () => ({ createDriver: (options) => new WrongOrder(options) });
}

export const runtime: Mutations = {
  'answers-before-applying': { parts: doesFirst('reads') },
  'applies-before-restoring': { parts: doesFirst('apply') },
};
