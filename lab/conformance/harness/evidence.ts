/**
 * Counts what a test case has observed, and tracks whether the node was still active after its last input.
 */
import { conclude, type Examined } from '../../support/check-outcome.ts';
import { Skipped } from './outcome.ts';

type Fault = 'kills' | 'powerCuts' | 'diskFaults';

export class HarnessEvidence {
  #messages = 0;
  #responses = 0;
  #faults: Partial<Record<Fault, number>> = {};
  /** The number of inputs to the node so far, not counting heartbeats. */
  #inputs = 0;
  /** The value of `#inputs` at the last RPC from a peer. */
  #lastCall = -1;
  /** The value of `#inputs` when the node last sent an RPC. */
  #calledAfter = -1;
  /** The value of `#inputs` at the latest request to which the node has responded. */
  #respondedAfter = -1;
  #gap: Skipped | undefined;

  /**
   * Tells a node that rejects a message by ignoring it from a node that hangs.
   * @returns a predicate: whether the node has sent anything since the inputs that it has received up to now
   */
  watchForActivity(): () => boolean {
    const [inputs, lastCall] = [this.#inputs, this.#lastCall];
    // Timers may still fire in a node that has stopped reading messages, so an ignored RPC needs a later
    // response.
    return () =>
      this.#respondedAfter >= lastCall && Math.max(this.#respondedAfter, this.#calledAfter) >= inputs;
  }

  /** Discards the counts from the setup of the harness. */
  reset(): void {
    [this.#messages, this.#responses, this.#faults] = [0, 0, {}];
  }

  /** Records an RPC from the node to a peer. */
  nodeCalls(): void {
    this.#messages += 1;
    this.#calledAfter = this.#inputs;
  }

  /** Records a peer's response to the node. */
  peerResponds(): void {
    this.#inputs += 1;
  }

  /** Records an RPC from a peer. Returns a callback for the node's response. */
  peerCalls(isHeartbeat: boolean): () => void {
    const inputs = isHeartbeat ? this.#inputs : (this.#inputs += 1);
    if (!isHeartbeat) this.#lastCall = inputs;
    return () => {
      this.#messages += 1;
      this.#respondedAfter = Math.max(this.#respondedAfter, inputs);
    };
  }

  /** Records a client request. Returns a callback for the node's response. */
  clientCalls(): (isServed: boolean) => void {
    const inputs = (this.#inputs += 1);
    return (isServed) => {
      this.#responses += 1;
      // Only a success shows activity: an HTTP server can reject requests while the Raft module behind it
      // hangs.
      if (isServed) this.#respondedAfter = Math.max(this.#respondedAfter, inputs);
    };
  }

  injected(fault: Fault): void {
    this.#inputs += 1;
    this.#faults[fault] = (this.#faults[fault] ?? 0) + 1;
  }

  /**
   * Records that something the test case needs did not happen. The test case can still fail, but cannot pass.
   */
  noteGap(gap: Skipped): void {
    // A missing disk fault takes precedence, because neither a retry nor a fix to the node can remove it.
    if (this.#gap === undefined || gap.skipCause === 'disk-faults') this.#gap = gap;
  }

  /** Returns the evidence for a pass, or the reason to skip. Injected faults alone are not evidence. */
  summarize(): Examined | Skipped {
    if (this.#gap !== undefined) return this.#gap;
    const observed = { peerMessages: this.#messages, clientResponses: this.#responses };
    const outcome = conclude(
      { ...observed, ...(this.#messages + this.#responses > 0 && this.#faults) },
      {
        reason: 'the node sent no message and responded to no client',
        remedy: 'Check that it exchanges messages with its peers as docs/rpc.md describes.',
      },
    );
    return 'skipped' in outcome ? new Skipped('no-evidence', outcome.skipped) : outcome.examined;
  }
}
