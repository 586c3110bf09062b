/** A recording has no event for an election timer, so a reset is recognized by how students spell it. */

/** The ways to reset a timer, one for each way to keep one. Case does not matter. */
const resets = {
  /** `rf.resetElectionTimer()`, `self.reset_timeout()` or `resetHeartbeat()` */
  helperCall: /reset\w*(?:time|elect|heart)/i,
  /** `rf.electionTimer.Reset(timeout)` */
  goTimer: /timer\.Reset/i,
  /** `rf.lastHeard = time.Now()` */
  timeOfLastContact: /= time\.Now/i,
  /** `r.electionElapsed = 0` */
  tickCounter: /elapsed = 0/i,
};

export function resetsTimer(code: string): boolean {
  return Object.values(resets).some((spelling) => spelling.test(code));
}
