/**
 * The frames that the simulator and a node exchange. Each has a kind, a number and data.
 * `lab/teach/raftgo/bridge/host/host.go` has the same kinds.
 */
export const Frame = {
  /** To the node: there is no frame, but a timer is due. */
  none: 0,
  /** A line of `docs/reference/rpc.md`. The number is the receiver's position among the voters, or, to a node, an ID. */
  peerRequest: 1,
  /** The number is the request's ID. A frame without data tells the node that no response will come. */
  peerResponse: 2,
  /** From the node: a line for a peer that has no response. */
  peerNotice: 3,
  /** To the node: an HTTP request, with an ID. */
  clientRequest: 4,
  clientResponse: 5,
  /** From the node: the student's `Make` has returned. */
  ready: 6,
  /** From the node: the stack of its next request, or the stacks that the simulator asked for. */
  stack: 7,
  /** From the node: a message from `applyCh`, with its index. */
  delivery: 8,
  /** From the node: a lock for which goroutines wait, with the site that took it. */
  heldLock: 9,
  /** From the node: the address of `schedule.Counters`. */
  counters: 10,
  /** From the node: its source map. The number is 1 if Go's runtime was edited. */
  sourceMap: 11,
  /** From the node: the stack of the goroutine that has just begun a stall. */
  stallStack: 12,
  /** From the node: a line with a variable's name and new value, and then the stack of the assignment. */
  change: 13,
  /** From the node: its service's applied index, with the hash of its state and the last command's key. */
  state: 14,
  /** From the node: the address of a byte that is set while it works for the recording. */
  recordingFlag: 15,
  /** From the node: changes of its fields as JSON, whose length is the number, and then their line if it is known. */
  writes: 16,
  /** From the node: a message from `applyCh` as JSON, whose length is the number, and then the sender's stack. */
  applied: 17,
  /** To the node: the goroutines that a scenario holds go on. */
  resume: 18,
} as const;
