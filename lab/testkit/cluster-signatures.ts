/** The parameters of the methods of a cluster and of its clients. */
import * as z from 'zod';
import type { NodeId } from '../formats/history/history.ts';
import { damageKind, faultSchema } from '../formats/plan/plan.ts';
import { anyMs, callback, matching, options, targets, timeoutMs } from './argument-schemas.ts';
import { noArguments } from './check-arguments.ts';

/** The keys that the node contract allows. */
const key = matching(
  '1 to 256 characters from A-Z a-z 0-9 . _ -',
  (value) => typeof value === 'string' && /^(?!\.\.?$)[A-Za-z0-9._-]{1,256}$/.test(value),
);

export const clientSignatures = {
  read: { parameters: { key }, example: "'x'" },
  write: { parameters: { key, value: z.string() }, example: "'x', '1'" },
  cas: { parameters: { key, from: z.string().nullable(), to: z.string() }, example: "'x', '1', '2'" },
};

export function clusterSignatures(nodes: readonly NodeId[]) {
  const node = z.enum(nodes);
  const target = targets(nodes);
  const leaderOptions = options({ except: node });
  const { cut, direction } = faultSchema.options[0].shape;
  const ofNode = { parameters: { node }, example: "'n1'" };
  const ofTarget = { parameters: { target }, example: "['n1', 'n2']" };
  const ofNodeOrAll = { parameters: { node: node.optional() }, example: "'n1'" };
  const ofFault = {
    parameters: { fault: faultSchema },
    example: "{ kind: 'latency', target: 'all', latencyMs: 50, jitterMs: 20 }",
  };
  return {
    leader: { parameters: { options: leaderOptions }, example: "{ except: 'n1' }" },
    client: {
      parameters: { node, options: options({ timeoutMs }) },
      example: "'n1', { timeoutMs: 500 }",
      isSync: true,
    },
    writeAtLeader: { parameters: { key, options: leaderOptions }, example: "'x', { except: 'n1' }" },
    history: noArguments,
    address: { ...ofNode, isSync: true },
    status: ofNode,
    output: ofNode,
    bytesSent: ofNode,
    waitFor: {
      parameters: { description: z.string(), condition: callback, options: options({ timeoutMs: anyMs }) },
      example: "'n2 to respond', () => cluster.status('n2'), { timeoutMs: 5_000 }",
    },
    partition: {
      parameters: { target, options: options({ cut, direction, others: target }) },
      example: "['n1'], { others: ['n2'] }",
    },
    kill: ofTarget,
    cutPower: ofTarget,
    corrupt: {
      parameters: { target, options: options({ how: damageKind, file: z.string(), at: z.number() }) },
      example: "'n2', { how: 'truncate' }",
    },
    pause: ofTarget,
    fallBehind: ofNode,
    changeMembers: {
      parameters: { change: z.enum(['remove', 'replace', 'demote', 'add']), target: target.optional() },
      example: "'remove', 'leader'",
    },
    injectFault: ofFault,
    heal: noArguments,
    restart: ofNodeOrAll,
    resume: ofNodeOrAll,
    sleep: { parameters: { ms: anyMs }, example: '500' },
    stop: {
      // As a cleanup hook, `stop` receives the test runner's context.
      parameters: {
        argument: matching(
          'none, because stop() removes the whole cluster (kill stops one node)',
          (value) => value === undefined || (value === Object(value) && !Array.isArray(value)),
        ),
      },
      example: '',
      isCleanup: true,
    },
  } as const;
}
