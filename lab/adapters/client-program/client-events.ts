/** Tells a cluster about the faults of its adapter or client program, which must not be blamed on the store. */
import type { NodeId } from '../../formats/history/history.ts';
import type { LabError } from '../../support/lab-error.ts';

export interface ClientListener {
  /** The program has never worked, or broke the protocol. It gets no further requests. */
  onFailure(error: LabError): void;
  /** The program has crashed, or has not responded long after a request's timeout. */
  onStall(stall: { readonly node: NodeId; readonly message: string }): void;
}

/** By the cluster's token, which is all that an adapter knows of its cluster. */
export const clientListeners = new Map<string, ClientListener>();
