/** Explains why the requests of a failure do not show the value that its headline names. */
import { isYamlAdapter } from '../../adapters/load-adapter.ts';
import { encodeValue } from '../../adapters/yaml/encoding.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { Row } from '../../results/report/failure-screen.ts';

export function encodingNotes({ adapter }: Pick<NodeSpec, 'adapter'>): Row[] {
  if (!isYamlAdapter(adapter)) return [];
  return [['note', `The lab encodes its keys and values: the store gets "a-1" as ${encodeValue('a-1')}.`]];
}
