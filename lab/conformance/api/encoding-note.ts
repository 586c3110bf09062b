/** Explains why the requests of a failure do not show the value that its headline names. */
import { isYamlAdapter } from '../../adapters/load-adapter.ts';
import { encodeValue } from '../../adapters/yaml/encoding.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';

export function withEncodingNote(
  screen: FailureScreen,
  { adapter }: Pick<NodeSpec, 'adapter'>,
): FailureScreen {
  if (!isYamlAdapter(adapter) || (screen.steps ?? []).length === 0) return screen;
  const note = `The lab encodes its keys and values: the store gets "a-1" as ${encodeValue('a-1')}.`;
  return { ...screen, facts: [...(screen.facts ?? []), ['note', note]] };
}
