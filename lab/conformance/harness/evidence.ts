/**
 * Counts the messages and faults in a test case, as evidence that the test case checked something. Also
 * tracks whether the node still showed activity after the last message or fault, to detect a node that hangs.
 */
import { conclude, type Examined } from '../../support/check-outcome.ts';
import { Skipped } from './outcome.ts';

type Fault = 'kills' | 'powerCuts' | 'diskFaults';

export class HarnessEvidence {
  #messages = 0;
  #responses = 0;
  #faults: Partial<Record<Fault, number>> = {};
  /**
   * The number of inputs to the node so far. Inputs are client requests, faults, and all peer messages except
   * heartbeats.
   */
  #inputs = 0;
  /** The value that `#inputs` had when a peer last sent the node an RPC other than a heartbeat. */
  #lastCall = -1;
  /** The value of `#inputs` when the node last sent an RPC. */
  #calledAfter = -1;
  /**
   * The value that `#inputs` had when the node was sent a request. Of the requests that the node has
   * responded to, the latest one counts.
   */
  #respondedAfter = -1;
  #gap: Skipped | undefined;

  /**
   * Starts watching for signs that the node is active. This distinguishes a node that deliberately ignores a
   * message from a node that hangs.
   * @returns a function that reports whether the node has been active since the last input that preceded this
   * call.
   */
  watchForActivity(): () => boolean {
    const [inputs, lastCall] = [this.#inputs, this.#lastCall];
    // RPCs from the node are not enough, because timers can still fire in a node that has stopped reading
    // messages. The node must also have responded to the last RPC from a peer, or to a later request.
    return () =>
      this.#respondedAfter >= lastCall && Math.max(this.#respondedAfter, this.#calledAfter) >= inputs;
  }

  /** Resets the counts, so that messages and faults during the setup of the harness are not counted. */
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
   * Records that something the test case needs, such as a disk fault or a snapshot, did not happen. The test
   * case can still fail, but it is skipped instead of passing.
   */
  noteGap(gap: Skipped): void {
    // Keep the first reason to skip. The exception is "this machine cannot inject disk faults", which
    // replaces any earlier reason, because neither a retry nor a fix to the node would help.
    if (this.#gap === undefined || gap.skipCause === 'disk-faults') this.#gap = gap;
  }

  /**
   * Returns the counts of messages and faults if the test case can pass, and otherwise the reason to skip it.
   * A pass requires at least one message from the node; injected faults alone are not enough.
   */
  summarize(): Examined | Skipped {
    if (this.#gap !== undefined) return this.#gap;
    const observed = { peerMessages: this.#messages, clientResponses: this.#responses };
    const outcome = conclude(
      { ...observed, ...(this.#messages + this.#responses > 0 && this.#faults) },
      {
        reason: 'the node sent no message and responded to no client',
        remedy: 'Check that it exchanges messages with its peers as docs/reference/rpc.md describes.',
      },
    );
    return 'skipped' in outcome ? new Skipped('no-evidence', outcome.skipped) : outcome.examined;
  }
}
