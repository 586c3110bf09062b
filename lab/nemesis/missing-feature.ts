import type { Feature } from '../history/features.ts';
import type { NodeId } from '../history/history.ts';
import { skipped, type Skipped, type View } from './nemesis.ts';

/** Why a fault that needs a feature of the nodes is left out, or undefined if each of them lists it. */
export function missingFeature(view: View, nodes: readonly NodeId[], feature: Feature): Skipped | undefined {
  const unheard = nodes.filter((node) => view.status(node) === undefined);
  const without = nodes.filter((node) => view.status(node)?.features.includes(feature) === false);
  if (without.length > 0)
    return { ...skipped(`${without.join(', ')} does not list the feature "${feature}"`), isFinal: true };
  return unheard.length > 0 ? skipped(`${unheard.join(', ')} is silent`) : undefined;
}
