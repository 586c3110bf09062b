/** What earlier releases stored beside the text of a scenario. `upgrade.ts` removes it, and nothing else reads it. */
import * as z from 'zod';
import { eventNames } from '../../../scenario/event-names.ts';
import { selectors } from '../../../scenario/actions/naming.ts';
import { clusterStates, nodeStates } from '../../../scenario/actions/waits.ts';
import { features } from '../features.ts';

const [text, number] = [z.string(), z.int()];

// prettier-ignore
const actionSchema = z.strictObject({
  kind: z.enum(['let', 'inject', 'end', 'sleep', 'wait', 'perform', 'send', 'read-back', 'converge']),
  name: text, selector: z.enum(selectors), step: text, steps: z.array(text), ms: number,
  until: z.enum([...eventNames, ...nodeStates, ...clusterStates, 'prints', 'traffic']), nodes: text, pattern: text,
  f: z.enum(['read', 'write']), key: text, value: text, count: number, except: text, bytes: number, at: text,
  withinMs: number, line: number, isOptional: z.literal(true),
}).partial();

export const compiledFields = {
  features: z.array(z.enum(features)).optional(),
  actions: z.array(actionSchema).optional(),
};
