/** What a node has shown of its log since its latest restart. This tells whether the restart lost an entry. */
import type { Call, RpcResponse } from '../../../formats/history/rpc.ts';
import { isUpToDate, type Position } from '../term-log.ts';
import { actsOn, entriesShownBy, lastPositionIn, matchIndexIn } from './rpc-facts.ts';

export class RecoveredLog {
  /** The highest `lastLogIndex` in a status. */
  reportedIndex = 0;
  #last: Position = { index: 0, term: 0 };
  /** The node's latest acceptance of a request, by the last index of that request. */
  readonly #acceptances = new Map<number, RpcResponse>();

  hasShown(entry: Position): boolean {
    return isUpToDate(this.#last, entry);
  }

  /** A faulty follower could have cut its log at the end of any request that it has accepted. */
  acceptanceUpTo(index: number): RpcResponse | undefined {
    return this.#acceptances.get(index);
  }

  sendsRequest(request: Call): void {
    if (request.type === 'RequestVote' || entriesShownBy(request).length > 0)
      this.#show(lastPositionIn(request));
  }

  sendsResponse(request: Call, response: RpcResponse): void {
    const last = lastPositionIn(request);
    if ((matchIndexIn(request, response) ?? -1) < last.index) return;
    this.#acceptances.set(last.index, response);
    if (actsOn(request, response)) this.#show(last);
  }

  #show(entry: Position): void {
    if (!this.hasShown(entry)) this.#last = entry;
  }
}
