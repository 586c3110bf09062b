/** What a node has shown of its log since its latest restart. This tells whether the restart lost an entry. */
import type { Call, RpcResponse } from '../../../formats/history/rpc.ts';
import { isUpToDate, type Position } from '../term-log.ts';
import { actsOn, entriesShownBy, lastPositionIn, matchIndexIn } from './rpc-facts.ts';

export class RecoveredLog {
  /** The highest `lastLogIndex` in a status. */
  reportedIndex = 0;
  #last: Position = { index: 0, term: 0 };
  /** The last indexes of the requests that the node has accepted. */
  readonly #acceptedEnds = new Set<number>();

  hasShown(entry: Position): boolean {
    return isUpToDate(this.#last, entry);
  }

  /** Whether a faulty follower could have cut its log here, because it accepted a request that ended here. */
  mayBeCutAt(index: number): boolean {
    return this.#acceptedEnds.has(index);
  }

  sendsRequest(request: Call): void {
    if (request.type === 'RequestVote' || entriesShownBy(request).length > 0)
      this.#show(lastPositionIn(request));
  }

  sendsResponse(request: Call, response: RpcResponse): void {
    const last = lastPositionIn(request);
    if ((matchIndexIn(request, response) ?? -1) < last.index) return;
    this.#acceptedEnds.add(last.index);
    if (actsOn(request, response)) this.#show(last);
  }

  #show(entry: Position): void {
    if (!this.hasShown(entry)) this.#last = entry;
  }
}
