import type { Handlers, PeerRequest } from './types.ts';

/** Passes a peer's request to its handler. Returns the response, or undefined for an unknown type of request. */
export function responseTo(raft: Handlers, request: PeerRequest): object | undefined {
  const checked = (response: unknown): object => {
    if (typeof response !== 'object' || response === null || response instanceof Promise)
      throw new TypeError(`the handler of ${request.type} must return its response, and must not be async`);
    return { ...response, re: request.id };
  };
  switch (request.type) {
    case 'RequestVote':
      return checked(raft.onRequestVote(request));
    case 'AppendEntries':
      return checked(raft.onAppendEntries(request));
    case 'InstallSnapshot':
      return checked(raft.onInstallSnapshot(request));
    default:
      return undefined;
  }
}
