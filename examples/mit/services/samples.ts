/** Bugs and correct quirks of the sample services. `services.sim.test.ts` says which is which. */
import type { Patch } from '../quirks.ts';
import { before } from '../samples.ts';

const inGoroutine = (state: string): string =>
  `go func() { kv.mu.Lock(); defer kv.mu.Unlock(); data := new(bytes.Buffer); labgob.NewEncoder(data).Encode(${state}); kv.rf.Snapshot(index, data.Bytes()) }(); return`;

/** Joins Go statements, so that a sample which is switched off adds no lines for the marks to choose from. */
function inOneLine(code: string): string {
  return code
    .trim()
    .replaceAll(/(?<=\{)\n\s*|\n\s*(?=\})/g, ' ')
    .replaceAll(/\n\s*/g, '; ');
}

/** The leader reads locally while its lease lasts. Each operation that commits in its term renews the lease. */
const readUnderLease = inOneLine(`
if _, leads := kv.rf.GetState(); leads && op.Kind == "get" && time.Now().Before(leaseEnd) {
	kv.mu.Lock()
	reply.IsDone, reply.Value = true, kv.state.Values[op.Key]
	kv.mu.Unlock()
	return
}
termAtStart, _ := kv.rf.GetState()
renewedEnd := time.Now().Add(290 * time.Millisecond)
defer func() {
	if term, _ := kv.rf.GetState(); reply.IsDone && term == termAtStart {
		leaseEnd = renewedEnd
	}
}()`);

/** A Get commits a no-op in its place, and then reads locally. */
const readAfterNoOp = inOneLine(`
if op.Kind == "get" {
	kv.Perform(&Op{Sequence: -rand.Int()}, reply)
	kv.mu.Lock()
	reply.Value = kv.state.Values[op.Key]
	kv.mu.Unlock()
	return
}`);

/** A handler responds to a request that its table shows as applied, without the log. */
const respondFromTable = inOneLine(`
if has("responds-from-table") || has("dead-applier") {
	kv.mu.Lock()
	reply.IsDone = op.Clerk != 0 && op.Sequence <= kv.state.Latest[op.Clerk]
	reply.Value = kv.state.Values[op.Key]
	kv.mu.Unlock()
	if reply.IsDone {
		return
	}
}`);

const copyTable = inOneLine(`
latest := map[int64]int{}
for clerk, sequence := range kv.state.Latest {
	latest[clerk] = sequence
}`);

export const serviceSamples = {
  kvraft: [
    {
      file: 'client.go',
      changes: [
        before('ck.leader = (', 'stays-with-leader', 'if reply.IsAccepted { continue }'),
        before('ck.leader = (', 'random-server', 'ck.leader = rand.Intn(len(ck.servers))'),
        before('ck.leader = (', 'sleeps-between-rounds', 'if ck.leader == 0 { time.Sleep(time.Second) }'),
        before(
          'ck.leader = (',
          'gives-up',
          'if leaseEnd.IsZero() { leaseEnd = time.Now().Add(50 * time.Second) } else if time.Now().After(leaseEnd) { return "" }',
        ),
        before('ck.leader = (', 'renumbers-retries', 'ck.sequence++'),
        before(
          'ck.sequence++\n\tfor',
          'appends-in-two-entries',
          'if kind == "append" { kind, value = "put", ck.Get(key)+value }',
        ),
      ],
    },
    {
      file: 'server.go',
      changes: [
        before('reply.Value = found', 'matches-index', 'reply.IsDone = true'),
        before(
          'reply.Value = found',
          'trusts-if-leading',
          '_, leads = kv.rf.GetState(); reply.IsDone = leads',
        ),
        before('reply.Value = found', 'matches-sequence', 'reply.IsDone = found.op.Sequence == op.Sequence'),
        before(
          'reply.Value = found',
          'compares-wrong-term',
          'term, _ := kv.rf.GetState(); reply.IsDone = reply.IsDone && term == index',
        ),
        before(
          'applied := make',
          'reads-locally',
          'if _, leads := kv.rf.GetState(); leads && op.Kind == "get" { reply.IsDone, reply.Value = true, kv.state.Values[op.Key]; return }',
        ),
        before('applied := make', 'holds-lease', readUnderLease),
        before(
          'select {',
          'waits-without-timeout',
          'found := <-applied; reply.IsDone, reply.Value = found.op == *op, found.value; return',
        ),
        ['labgob.Register(Op{})', 'if !has("registers-on-use") { labgob.Register(Op{}) }'],
        before('applied := make', 'registers-on-use', 'labgob.Register(Op{})'),
        ['kv.persister.RaftStateSize()', 'kv.rf.Size()'],
        before('if kv.bytesMax >= 0', 'never-compacts', 'return'),
        before('if kv.bytesMax >= 0', 'compacts-by-count', 'if index%30 != 0 { return }'),
        before('if kv.bytesMax >= 0', 'always-compacts', 'kv.bytesMax = 0'),
        before('if kv.bytesMax >= 0', 'remembers-all', 'kv.state.Latest[int64(index)] = op.Sequence'),
        before(
          'if op.Sequence >',
          'remembers-one-request',
          'if op.Sequence != kv.state.Latest[op.Clerk] { kv.state.Latest[op.Clerk] = 0 }',
        ),
        before(
          'if op.Sequence >',
          'repeats-empty-get',
          'if waiter := kv.waiters[index]; waiter != nil && op.Sequence <= kv.state.Latest[op.Clerk] { waiter <- result{op, ""}; delete(kv.waiters, index) }',
        ),
        before(
          'if op.Sequence >',
          'expires-requests',
          'if time.Now().After(leaseEnd) { kv.state.Latest = map[int64]int{} }; leaseEnd = time.Now().Add(50 * time.Second)',
        ),
        before(
          'if op.Sequence >',
          'repeats-puts',
          'if op.Kind == "put" { kv.state.Latest[op.Clerk] = op.Sequence - 1 }',
        ),
        // The goroutine that takes the snapshots reads the index after it has released the lock.
        [
          'for message := range applyCh {',
          `last := 0
if has("reads-index-late") && maxraftstate >= 0 { kv.bytesMax = -1; go func() { for { time.Sleep(50 * time.Millisecond); if kv.rf.Size() < maxraftstate { continue }
data := new(bytes.Buffer)
kv.mu.Lock()
labgob.NewEncoder(data).Encode(kv.state)
kv.mu.Unlock()
kv.rf.Snapshot(last, data.Bytes()) } }() }
for message := range applyCh {`,
        ],
        ['kv.apply(message)', 'kv.apply(message)\nlast = message.CommandIndex'],
        before('kv.restore(message', 'locks-twice', 'kv.mu.Lock()'),
        ['applied := make', `${respondFromTable}\napplied := make`],
        before('applied := make', 'reads-after-no-op', readAfterNoOp),
        ['"bytes"', '"bytes"\n"math/rand"'],
        // The leader's applier waits for a handler that may have given up. Followers still respond from their tables.
        before('kv.mu.Lock() // or', 'dead-applier', 'applied = make(chan result)'),
        [
          'waiter <- result{op, kv.state.Values[op.Key]}',
          `if found := (result{op, kv.state.Values[op.Key]}); !has("dead-applier") { waiter <- found } else if _, leads := kv.rf.GetState(); leads { kv.mu.Unlock()
waiter <- found
kv.mu.Lock() }`,
        ],
        // Only a late Get that enters the log before its clerk's next write is applied can take the table back.
        before(
          'index, _, leads :=',
          'get-rolls-back',
          'if op.Sequence < kv.state.Latest[op.Clerk] { kv.mu.Unlock(); return }',
        ),
        before(
          'if op.Sequence >',
          'get-rolls-back',
          'if op.Kind == "get" { kv.state.Latest[op.Clerk] = op.Sequence }',
        ),
        // A snapshot may be ahead of its index, because the table skips the entries that are applied again.
        before('snapshot := new', 'snapshot-ahead', inGoroutine('kv.state')),
        // Here only the values are ahead.
        before(
          'snapshot := new',
          'snapshot-in-goroutine',
          `${copyTable}; ${inGoroutine('state{kv.state.Values, latest}')}`,
        ),
        before('applyCh := make', 'starts-empty', 'kv.restore(nil)'),
        before('snapshot := new', 'reads-length', 'kv.rf.Length()'),
        before('applyCh := make', 'forgets-retries', 'kv.state.Latest = map[int64]int{}'),
      ],
    },
  ],
  kvraft1: [
    {
      file: 'client.go',
      changes: [
        before('ck.leader = (', 'stays-with-leader', 'if reply.Err == "" { continue }'),
        before('if isRetry &&', 'never-maybe', 'return reply.Err'),
        // The clerk takes only a second request to the same server for a retry.
        ['\tfor ; ; isRetry = true {', '\ttried := map[int]bool{}\n\tfor ; ; isRetry = true {'],
        before('if ck.clnt.Call(', 'retries-by-server', 'isRetry, tried[ck.leader] = tried[ck.leader], true'),
        before('if isRetry &&', 'maybe-after-retry', 'if isRetry { return rpc.ErrMaybe }'),
        before('return reply.Value', 'get-finds-no-key', 'reply.Err = rpc.ErrNoKey'),
        before(
          'if isRetry &&',
          'put-finds-no-key',
          'if reply.Err == rpc.ErrVersion && !isRetry { return rpc.ErrNoKey }',
        ),
        // Two more ways to take a retry for a first attempt.
        ['tried := map', 'attempts, losses := 0, 0\ntried := map'],
        ['time.Sleep(20', 'attempts++; if reply.Err == "" { losses++ }\ntime.Sleep(20'],
        before('if ck.clnt.Call(', 'sure-after-refusal', 'isRetry = losses > 0'),
        before('if ck.clnt.Call(', 'counts-to-three', 'isRetry = attempts%3 != 0'),
      ],
    },
    {
      file: 'server.go',
      changes: [
        before('switch {', 'creates-any-version', 'if !exists { request.Version = 0 }'),
        // Each Put has a value of its own, which here stands for its ID.
        before(
          'switch {',
          'confirms-duplicates',
          'if request.IsPut { if seen[request.Value] { return rpc.GetReply{Err: rpc.OK} }; seen[request.Value] = true }',
        ),
        // The table of results is not in the snapshot.
        before(
          'switch {',
          'forgets-refusals',
          'if request.IsPut { if seen[request.Value] { return rpc.GetReply{Err: rpc.ErrVersion} }; seen[request.Value] = true }',
        ),
        ['type Request struct', 'var seen = map[string]bool{}\n\ntype Request struct'],
        [
          'func StartKVServer',
          'func (r Request) ID() (id int64) { for _, c := range r.Value { id = 131*id + int64(c) }; return }\n\nfunc StartKVServer',
        ],
      ],
    },
    {
      file: 'rsm/rsm.go',
      changes: [
        before('rsm.addWaiter(op.ID', 'counts-ids', 'counter++; op.ID = counter'),
        // All attempts of a Put have one ID, so a retry can get the result of the first.
        before(
          'rsm.addWaiter(op.ID',
          'shares-id',
          'if id := request.(interface{ ID() int64 }).ID(); id != 0 { op.ID = id }',
        ),
        before('rsm.addWaiter(op.ID', 'time-as-id', 'op.ID = time.Now().UnixNano()'),
        ['rsm.addWaiter(op.ID, applied)', 'if !has("registers-late") { rsm.addWaiter(op.ID, applied) }'],
        before('for current :=', 'registers-late', 'rsm.addWaiter(op.ID, applied)'),
        before('op := message', 'slow-applier', 'time.Sleep(15 * time.Millisecond)'),
        before('if bytesMax >= 0', 'never-compacts', 'continue'),
        before('rsm.rf.Snapshot(', 'compacts-once', 'bytesMax = -1'),
        before(
          'rsm.rf.Snapshot(',
          'snapshot-in-goroutine',
          'go func(index int) { rsm.rf.Snapshot(index, machine.Snapshot()) }(message.CommandIndex); continue',
        ),
        before('machine.Restore(message', 'ignores-installs', 'continue'),
      ],
    },
  ],
} satisfies Record<string, readonly Patch[]>;
