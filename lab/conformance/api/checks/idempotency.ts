/**
 * Checks exactly-once semantics: a retry with the same `Idempotency-Key` has no effect, and returns the
 * original response.
 */
import { cas, read, write, type ApiRequest } from '../requests.ts';
import { inSection, sequence, type Probe } from '../check.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import type { Exchange } from '../exchange.ts';
import { holds, notSwapped, refused, swapped, written, type ResponseExpectation } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';

const sessionsHint =
  'Store each client’s last request number and its response in the replicated state machine, and check for duplicates when an entry is applied. It is not enough to keep this table on one node, or to check it before appending the entry.';

/** Returns a function that builds the `Idempotency-Key` header for request `n` of the named client. */
const client = (name: string) => (n: number) => ({ 'idempotency-key': `${name}/${n}` });

const isOk = ({ outcome }: Exchange): boolean => outcome.kind === 'answer' && outcome.answer.status < 300;

/**
 * Resends a request to every node, and then once more to the leader. Only the leader has to accept the
 * request.
 */
async function repeatEverywhere(
  nodes: ExaminedNodes,
  request: ApiRequest,
  expected: ResponseExpectation,
): Promise<void> {
  for (const node of nodes.names) {
    const response = await nodes.send(node, request);
    if (isOk(response)) expected(response);
    else refused('not-leader', 'no-leader', 'maybe')(response);
  }
  await nodes.expect(request, expected);
}

export const idempotencyChecks = inSection({ section: 'exactly-once', feature: 'idempotency' }, [
  {
    name: 'repeated-write',
    says: 'A write that is retried at any node with the same Idempotency-Key returns 2xx again, and is not applied twice.',
    hint: sessionsHint,
    run: async (nodes) => {
      const key = nodes.freshKey();
      const first = write(key, 'mine', client(`${key}-mine`)(1));
      await nodes.expect(first, written);
      const later = await nodes.expect(write(key, 'later', client(`${key}-other`)(1)), written);
      await repeatEverywhere(nodes, first, written);
      await nodes.expect(read(key), holds('later'), [later]);
    },
  },
  {
    name: 'repeated-cas',
    says: 'A retried compare-and-set returns its original result, even if the register has changed since.',
    hint: sessionsHint,
    run: async (nodes) => {
      const key = nodes.freshKey();
      await nodes.expect(write(key, 'a'), written);
      const swap = cas(key, 'a', 'b', client(`${key}-mine`)(1));
      await nodes.expect(swap, swapped);
      const miss = cas(key, 'c', 'd', client(`${key}-other`)(1));
      await nodes.expect(miss, notSwapped('b'));
      await repeatEverywhere(nodes, swap, swapped);
      await nodes.expect(write(key, 'c'), written);
      await repeatEverywhere(nodes, miss, notSwapped('b'));
      await nodes.expect(read(key), holds('c'));
    },
  },
  {
    name: 'lower-number',
    says: 'Once a client’s request has taken effect, that client’s requests with lower sequence numbers can no longer take effect.',
    hint: 'If a request’s sequence number is below the client’s latest, return the original response if you still have it. Otherwise reject the request.',
    run: async (nodes) => {
      const key = nodes.freshKey();
      const mine = client(`${key}-mine`);
      const ten = await nodes.expect(write(key, 'ten', mine(10)), written);
      // Do not use `sendToLeader`. It retries if the node reports an unknown outcome (`maybe`), but that is a
      // valid response here.
      const nine = await nodes.send(await nodes.leader(), write(key, 'nine', mine(9)));
      await nodes.expect(read(key), holds('ten'), [ten, nine]);
      if (!isOk(nine)) return;
      throw new Mismatch('an error for an outdated request number', '200', [ten, nine], {
        summary: `${nine.node} accepted a request after a later one of the same client`,
      });
    },
  },
  {
    name: 'numbers-skip',
    says: 'Request numbers increase and may have gaps. Each client has its own sequence.',
    hint: 'Compare a request’s sequence number only with the same client’s latest number, and do not wait for skipped numbers.',
    run: sequence((key) => {
      const [mine, other] = [client(`${key}-mine`), client(`${key}-other`)];
      const requests = { a: mine(1), b: mine(7), c: other(1), d: mine(100_000) };
      return Object.entries(requests).flatMap(([value, headers]): readonly Probe[] => [
        [write(key, value, headers), written],
        [read(key), holds(value)],
      ]);
    }),
  },
  {
    name: 'errors-are-not-remembered',
    says: 'A rejected request can be retried with the same Idempotency-Key, and is then executed.',
    hint: 'Store responses only for requests that were applied.',
    run: sequence((key) => [
      [write(key, 7, client(`${key}-mine`)(1)), refused('bad-request')],
      [write(key, 'one', client(`${key}-mine`)(1)), written],
      [read(key), holds('one')],
    ]),
  },
]);
