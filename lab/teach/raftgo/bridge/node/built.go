package main

// hasSnapshots is false if the student has not implemented Snapshot yet. The build generates this file.
const hasSnapshots = true

// countsFromZero is true if the course prescribes index 0 for an empty log, as TinyKV does. Otherwise
// labrpc.Learn detects which index the student uses.
const countsFromZero = false

// callsCondInstall is false if the course's tester never calls CondInstallSnapshot, so that it is dead code.
const callsCondInstall = true
