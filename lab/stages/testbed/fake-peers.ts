/** Finds out whether test cases can run on a node at all. */
import { adapterFor, withoutPeerProtocol } from '../../adapters/load-adapter.ts';
import { protocolNames } from '../../adapters/protocols/known-protocols.ts';
import { commandFor } from '../../cluster/node-spec.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { usage } from '../../support/lab-error.ts';
import type { NoFakePeers } from './testbed.ts';

export async function whyNoFakePeers({ spec, unmapped }: BuiltNode): Promise<NoFakePeers | undefined> {
  if (unmapped !== undefined)
    return {
      reason: 'the lab cannot tell what the fields of your RPC messages mean',
      remedy: `Describe them in a field map for --hint. To see which fields are unclear: ${commandFor('verify', spec, '--only one-vote')}`,
      error: usage(`${unmapped}\n`),
    };
  if (spec.program.kind === 'compose') {
    const reason = 'a service of a Compose file cannot run among fake peers';
    const remedy = `If the lab knows their peer protocol (${protocolNames.join(', ')}), use --image with an adapter that names it.`;
    return { reason, remedy, error: usage(`These tests cannot run, because ${reason}. ${remedy}`) };
  }
  if (spec.adapter === undefined || (await adapterFor(spec.adapter)).wire !== undefined) return undefined;
  return {
    reason: 'the adapter names no peer protocol',
    remedy: `If the nodes use one that the lab knows (${protocolNames.join(', ')}), name it in the field "wire" (docs/reference/adapter.md). Other stores cannot have these tests.`,
    error: withoutPeerProtocol(spec.adapter),
  };
}
