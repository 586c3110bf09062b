/** Takes the bytes of one direction of a connection: the stage of a toxic, or the destination. */
export interface Outlet {
  write(bytes: Buffer): void;
  /** No more bytes will come: the destination is closed once everything before has been delivered. */
  end(): void;
}

/** The effect of one toxic on one direction of one connection. */
export interface ToxicStage extends Outlet {
  /** The attributes of the toxic have changed. */
  update(): void;
  /** The toxic was removed: hands on the bytes that it kept, or ends a connection whose bytes were lost. */
  release(): void;
  /** The connection is gone: drops everything and stops all timers. */
  dispose(): void;
}
