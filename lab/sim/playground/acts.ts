/** Everything that somebody can do to a cluster by hand, as plain data: a link holds a list of it. */
import * as z from 'zod';

const node = z.string().regex(/^n[1-9]$/, 'a node is n1 to n9');
const link = z.tuple([node, z.union([node, z.literal('clients')])]);
const text = z.string().max(40);

export const actSchema = z.union([
  z.strictObject({ do: z.literal('write'), node, key: text, value: text }),
  z.strictObject({ do: z.literal('read'), node, key: text }),
  /** Nothing gets through between two nodes; with `oneWay`, nothing from the first to the second. */
  z.strictObject({ do: z.literal('cut'), link, oneWay: z.literal(true).optional() }),
  z.strictObject({ do: z.literal('slow'), link }),
  z.strictObject({ do: z.literal('heal'), link }),
  /** Cuts a node off from all others, its clients excepted. */
  z.strictObject({ do: z.literal('isolate'), node }),
  z.strictObject({ do: z.literal('rejoin'), node }),
  z.strictObject({ do: z.enum(['kill', 'cut-power', 'start', 'pause', 'resume', 'snapshot', 'lead']), node }),
  /** Asks the leader for these voters. */
  z.strictObject({ do: z.literal('voters'), nodes: z.array(node).min(1) }),
  /** A rule of every node's core, by the name of the mutant that breaks it. */
  z.strictObject({ do: z.enum(['break', 'mend']), rule: z.string().max(60) }),
]);
export type Act = z.infer<typeof actSchema>;

export const timedActSchema = z.strictObject({ atMs: z.number().min(0), act: actSchema });
export type TimedAct = z.infer<typeof timedActSchema>;

export const setupSchema = z.strictObject({
  seed: z.int().min(0),
  /** Operations a second of clients in the background. */
  rate: z.int().min(0).max(200),
  /** The voters at the beginning; the other nodes run, and wait to be added. */
  voters: z.array(node).min(1),
  /** The name of a wrong node, which all nodes are from the beginning. */
  mutant: z.string().max(60).optional(),
  /** Entries after which a node takes a snapshot. */
  snapshotEntries: z.int().min(5).optional(),
  /** The range from which each election time-out is drawn. */
  electionMs: z.tuple([z.int(), z.int()]).optional(),
  /** Entries in one message. */
  entriesMax: z.int().min(1).optional(),
  /** How long a write takes until it is on disk, at least. */
  flushMs: z.int().min(0).optional(),
});
export type Setup = z.infer<typeof setupSchema>;
