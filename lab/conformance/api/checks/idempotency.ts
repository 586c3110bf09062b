/** Exactly once: the same key takes effect at most once, and gets the first answer again. */
import { cas, read, write, type Ask } from '../asks.ts';
import { inSection, inTurn, type Probe } from '../check.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import type { Exchange } from '../exchange.ts';
import { holds, notSwapped, refused, swapped, written, type Expectation } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';

const sessionsHint =
  'Keep, for each client, the last number and its answer in the replicated state, and look there when an entry is applied: not in a map of one node, and not before it is in the log.';

/** A client by its name; each call of the result makes the header of its next request. */
const client = (name: string) => (n: number) => ({ 'idempotency-key': `${name}/${n}` });

const isOk = ({ outcome }: Exchange): boolean => outcome.kind === 'answer' && outcome.answer.status < 300;

/** Sends the same request to every node once more; those that do not lead may refuse it. */
async function repeatEverywhere(nodes: ExaminedNodes, ask: Ask, expected: Expectation): Promise<void> {
  for (const node of nodes.names) {
    const answer = await nodes.ask(node, ask);
    if (isOk(answer)) expected(answer);
    else refused('not-leader', 'no-leader', 'maybe')(answer);
  }
  await nodes.expect(ask, expected);
}

export const idempotencyChecks = inSection({ section: 'exactly-once', feature: 'idempotency' }, [
  {
    name: 'repeated-write',
    says: 'A write that comes again with the same Idempotency-Key is answered 2xx again and has no second effect, at any node.',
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
    says: 'A compare-and-set that comes again gets the first answer, swapped or not, even if the register has changed.',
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
    says: 'Once a number has taken effect, a lower one of the same client never does.',
    hint: 'Refuse a number below the client’s last one, unless you still know its own answer.',
    run: async (nodes) => {
      const key = nodes.freshKey();
      const mine = client(`${key}-mine`);
      const ten = await nodes.expect(write(key, 'ten', mine(10)), written);
      // Asked once: an honest "maybe" is a fine answer here, and must not be waited out.
      const nine = await nodes.ask(await nodes.leader(), write(key, 'nine', mine(9)));
      await nodes.expect(read(key), holds('ten'), [ten, nine]);
      if (!isOk(nine)) return;
      throw new Mismatch('no 2xx for a number that can no longer take effect', '200', [ten, nine]);
    },
  },
  {
    name: 'numbers-skip',
    says: 'Request numbers grow and may skip; another client’s numbers are its own.',
    hint: 'Compare with the last number of this client only, and do not wait for the numbers between.',
    run: inTurn((key) => {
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
    says: 'A refused request can be sent again with the same key, and is then served.',
    hint: 'Remember applied requests only.',
    run: inTurn((key) => [
      [write(key, 7, client(`${key}-mine`)(1)), refused('bad-request')],
      [write(key, 'one', client(`${key}-mine`)(1)), written],
      [read(key), holds('one')],
    ]),
  },
]);
