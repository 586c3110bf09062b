import { join } from 'node:path';
import type { NodeHandle } from '../../adapter.ts';
import { Refusal } from '../../refusal.ts';

export const scriptedClient = ['sh', join(import.meta.dirname, 'client.sh')] as const;

export function handle(token: string, id: string, leftMs = 20_000): NodeHandle {
  const refuse: NodeHandle['refuse'] = (type, why) => {
    throw new Refusal(type, why);
  };
  return { id, token, address: `${id}:1`, leftMs, refuse } as NodeHandle;
}
