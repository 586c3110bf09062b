/**
 * The actions that a user can perform on the simulated cluster. Shared links store them as JSON, so the
 * format must stay stable.
 */
import * as z from 'zod';

const node = z.string().regex(/^n[1-9]$/, 'expected a node name from n1 to n9');
const link = z.tuple([node, z.union([node, z.literal('clients')])]);
const text = z.string().max(40);

export const actionSchema = z.union([
  z.strictObject({ do: z.literal('write'), node, key: text, value: text }),
  z.strictObject({ do: z.literal('read'), node, key: text }),
  /** Drops all messages between two nodes, or with `oneWay` only those from the first to the second. */
  z.strictObject({ do: z.literal('cut'), link, oneWay: z.literal(true).optional() }),
  z.strictObject({ do: z.literal('slow'), link }),
  z.strictObject({ do: z.literal('heal'), link }),
  /** Cuts a node's links to all other nodes. Clients can still reach it. */
  z.strictObject({ do: z.literal('isolate'), node }),
  z.strictObject({ do: z.literal('rejoin'), node }),
  z.strictObject({ do: z.enum(['kill', 'cut-power', 'start', 'pause', 'resume', 'snapshot', 'lead']), node }),
  /** Sends the leader a request to change the voters to these nodes. */
  z.strictObject({ do: z.literal('voters'), nodes: z.array(node).min(1) }),
  /**
   * Disables a Raft rule on all nodes, or enables it again. The rule is identified by the name of the mutant
   * that violates it.
   */
  z.strictObject({ do: z.enum(['break', 'mend']), rule: z.string().max(60) }),
]);
export type PlaygroundAction = z.infer<typeof actionSchema>;

export const timedActionSchema = z.strictObject({ atMs: z.number().min(0), act: actionSchema });
export type TimedAction = z.infer<typeof timedActionSchema>;

export const setupSchema = z.strictObject({
  seed: z.int().min(0),
  /** The request rate of the background clients, in operations per second. */
  rate: z.int().min(0).max(200),
  /** The initial voters. The other nodes run too, and wait to be added. */
  voters: z.array(node).min(1),
  /** The mutant that all nodes run from the start. */
  mutant: z.string().max(60).optional(),
  /** The number of log entries after which a node takes a snapshot. */
  snapshotEntries: z.int().min(5).optional(),
  /** The range of the randomized election timeout. */
  electionMs: z.tuple([z.int(), z.int()]).optional(),
  /** The maximum number of entries per AppendEntries request. */
  entriesMax: z.int().min(1).optional(),
  /** The minimum duration of a disk flush. */
  flushMs: z.int().min(0).optional(),
});
export type Setup = z.infer<typeof setupSchema>;
