package main

// hasSnapshots is false if the student has not implemented Snapshot yet. The build generates this file.
const hasSnapshots = true

// countsFromZero is true if the course fixes the log's origin at index 0, as TinyKV does. Otherwise
// labrpc.Learn detects it.
const countsFromZero = false
