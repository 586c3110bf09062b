/** Counts what a scene has observed of the node, and tells whether the node outlived its last input. */
import { conclude, type Examined } from '../../support/check-outcome.ts';
import { Skipped } from './outcome.ts';

type Fault = 'kills' | 'powerCuts' | 'diskFaults';

export class SceneEvidence {
  #messages = 0;
  #responses = 0;
  #faults: Partial<Record<Fault, number>> = {};
  /** The number of inputs so far, heartbeats excepted. */
  #inputs = 0;
  /** The number of the last input that was a call of a peer. */
  #lastCall = -1;
  /** The node has called a peer after this many inputs. */
  #calledAfter = -1;
  /** The node has responded to a request that was sent after this many inputs. */
  #respondedAfter = -1;
  #gap: Skipped | undefined;

  /**
   * A node may reject a message by ignoring it, but a node that hangs is silent too.
   * @returns tells whether the node has sent anything after all the inputs that it has been given by now
   */
  watchForSignOfLife(): () => boolean {
    const [inputs, lastCall] = [this.#inputs, this.#lastCall];
    // Timers may go on in a node that no longer reads its messages, so an ignored call needs a later response.
    return () =>
      this.#respondedAfter >= lastCall && Math.max(this.#respondedAfter, this.#calledAfter) >= inputs;
  }

  /** Forgets what was counted while the scene was prepared. */
  reset(): void {
    [this.#messages, this.#responses, this.#faults] = [0, 0, {}];
  }

  /** The node calls a peer. */
  nodeCalls(): void {
    this.#messages += 1;
    this.#calledAfter = this.#inputs;
  }

  /** A peer responds to a call of the node. */
  peerResponds(): void {
    this.#inputs += 1;
  }

  /** @returns to be called when the node responds */
  peerCalls(isHeartbeat: boolean): () => void {
    const inputs = isHeartbeat ? this.#inputs : (this.#inputs += 1);
    if (!isHeartbeat) this.#lastCall = inputs;
    return () => {
      this.#messages += 1;
      this.#respondedAfter = Math.max(this.#respondedAfter, inputs);
    };
  }

  /** @returns to be called when the node responds, with whether it has served the request */
  clientCalls(): (isServed: boolean) => void {
    const inputs = (this.#inputs += 1);
    return (isServed) => {
      this.#responses += 1;
      // An HTTP server may turn requests away although the Raft behind it hangs.
      if (isServed) this.#respondedAfter = Math.max(this.#respondedAfter, inputs);
    };
  }

  injected(fault: Fault): void {
    this.#inputs += 1;
    this.#faults[fault] = (this.#faults[fault] ?? 0) + 1;
  }

  /** Something that the scene needs did not happen. The scene goes on and may still fail, but it cannot pass. */
  noteGap(gap: Skipped): void {
    // No other try, and no change to the node, makes up for a missing disk fault.
    if (this.#gap === undefined || gap.skipCause === 'disk-faults') this.#gap = gap;
  }

  /** For a scene without a violation. Faults are no evidence by themselves. */
  conclude(): Examined | Skipped {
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
