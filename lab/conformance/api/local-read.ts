/** Repeats a local read for as long as a lag or a cache may explain its value. */
import type { NodeId } from '../../formats/history/history.ts';
import { storeStallMs } from '../../formats/history/limits.ts';
import { jsonObjectOf, responseOf, type Exchange } from './exchange.ts';
import { holds, meets, type ResponseExpectation } from './expectations.ts';
import { Mismatch } from './mismatch.ts';
import type { Records } from './records.ts';
import { read, write, type ApiRequest } from './requests.ts';

/** The part of `ExaminedNodes` that these reads use. */
interface ReadNodes {
  readonly records: Records;
  readonly leaderMs: number;
  freshKey(): string;
  send(node: NodeId, request: ApiRequest): Promise<Exchange>;
  sendToLeader(request: ApiRequest): Promise<Exchange>;
  eventually(limitMs: number, poll: () => Promise<boolean>): Promise<boolean | undefined>;
}

/**
 * Returns a response that meets the expectation, or that no longer has an excuse.
 * @throws Mismatch if the node does not catch up
 */
export async function settledLocalRead(
  nodes: ReadNodes,
  request: ApiRequest,
  expected: ResponseExpectation,
): Promise<Exchange> {
  let response = await nodes.sendToLeader(request);
  const { node } = response;
  const isSettled = (): boolean => meets(response, expected) || !mayBeLate(nodes, response);
  if (isSettled() || !isServed(response)) return response;
  const settles = async (): Promise<boolean> => {
    response = await nodes.send(node, request);
    return isSettled();
  };
  const marker = nodes.freshKey();
  let markerExchanges: readonly Exchange[] = [];
  const returnsMarker = async (): Promise<boolean> => {
    // The write is repeated, because some nodes learn of a commit only with the next entry.
    const written = await nodes.sendToLeader(write(marker, 'one'));
    const found = await nodes.send(node, read(marker));
    markerExchanges = [written, found];
    return meets(found, holds('one'));
  };
  if (!(await nodes.eventually(nodes.leaderMs, async () => (await settles()) || returnsMarker())))
    throw new Mismatch(
      `${node} to return a new write within ${nodes.leaderMs} ms`,
      `the reads at ${node} did not catch up`,
      [response, ...markerExchanges],
    );
  // The node has caught up, but a cache of single keys does not age with the log.
  if (!isSettled()) await nodes.eventually(storeStallMs, settles);
  return response;
}

/** A node that is behind returns no value, or one that a write of this check may have given the key. */
function mayBeLate({ records }: ReadNodes, response: Exchange): boolean {
  const value = jsonObjectOf(response)?.value ?? null;
  return (
    !isServed(response) ||
    value === null ||
    records.possibleWrites(response).some(({ request }) => request.body?.includes(JSON.stringify(value)))
  );
}

function isServed(exchange: Exchange): boolean {
  return responseOf(exchange)?.status === 200;
}
