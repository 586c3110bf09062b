import {
  adviceForUnknownFault,
  generatedKinds,
  selectableKinds,
  type FaultKind,
} from '../formats/plan/plan.ts';
import { usage } from '../support/lab-error.ts';
import { requireAlone } from '../support/require-alone.ts';

/** Parses `--nemesis`: a list such as `partition,kill`, or `all` or `none`. */
export function nemesisList(text: string): readonly FaultKind[] {
  requireAlone('--nemesis', text, ['all', 'none']);
  if (text === 'all') return generatedKinds;
  if (text === 'none') return [];
  return text.split(',').map((name) => {
    const kind = selectableKinds.find((known) => known === name.trim());
    const why = adviceForUnknownFault(name);
    if (kind === undefined)
      throw usage(
        `Unknown fault "${name.trim()}"${why === undefined ? '' : `: ${why}`}. --nemesis takes all, none, or a list of: ${selectableKinds.join(', ')}.`,
      );
    return kind;
  });
}
