/** Receives the bytes of one direction of a connection. It is a toxic's stage or the destination. */
export interface Outlet {
  write(bytes: Buffer): void;
  /** Ends the stream. The destination is closed once all earlier bytes have been delivered. */
  end(): void;
}

/** The effect of one toxic on one direction of one connection. */
export interface ToxicStage extends Outlet {
  /** Called when the toxic's attributes have changed. */
  update(): void;
  /**
   * Called when the toxic is removed. Forwards the buffered bytes, or closes a connection whose bytes were
   * dropped.
   */
  release(): void;
  /** Called when the connection is gone. Discards the buffer and stops all timers. */
  dispose(): void;
}
