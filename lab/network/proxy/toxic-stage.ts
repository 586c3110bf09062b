/**
 * A sink for the bytes of one direction of a connection, such as the next toxic or the destination socket.
 */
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
   * Called when the toxic is removed. A delaying toxic forwards its buffered bytes. A toxic that has been
   * dropping bytes closes the connection.
   */
  release(): void;
  /** Called when the connection is gone. Discards the buffer and stops all timers. */
  dispose(): void;
}
