/** The interface to the network between nodes. */
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';

/**
 * Sends messages to peers. Messages can be lost, and across reconnections they can be duplicated or
 * reordered, but they are never corrupted.
 */
export interface Transport extends AsyncDisposable {
  /** Returns false if the messages were not sent and never will be. */
  send(to: NodeId, messages: readonly Message[]): boolean;
}

export interface TransportEvents {
  onMessages(from: NodeId, messages: readonly Message[]): void;
  /** Called when a peer connects with a new incarnation. */
  onPeerRestarted(peer: NodeId): void;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface TransportOptions {
  readonly id: NodeId;
  readonly incarnation: number;
  readonly token: string;
  readonly listen: Address;
  /** The address at which this node dials each of the others. */
  readonly peers: ReadonlyMap<NodeId, Address>;
  readonly events: TransportEvents;
  /** Logs an event for the operator. */
  readonly note: (message: string, details: Record<string, unknown>) => void;
}
