/**
 * The edits that make Go's runtime deterministic in a native program. WebAssembly has most of these properties
 * anyway, but runs the course's tests five times more slowly. The program must be built with the tag
 * `faketime`, which replaces the clock with a variable, and must run with `GOMAXPROCS=1`.
 */
import type { RuntimeEdit } from '../runtime-edits.ts';

/** Inserts code after `anchor`, on the same line, so that the line numbers in stack traces stay right. */
const after = (file: string, anchor: string, code: string): RuntimeEdit => ({
  file,
  from: anchor,
  to: `${anchor} ${code}`,
});

/** Makes a function report a number to the new variable `LabHook` of its package. */
const hook = (file: string, head: string, amount: string): RuntimeEdit => ({
  file,
  from: head,
  to: `var LabHook = func(int) {}; ${head} LabHook(${amount})`,
});

const idle = 'gp, otherReady := beforeIdle(now, pollUntil)';

export const nativeEdits: readonly RuntimeEdit[] = [
  // One goroutine runs at a time, and nothing preempts it. The course's tester asks for four threads.
  { file: 'proc.go', from: 'const haveSysmon = GOARCH != "wasm"', to: 'const haveSysmon = false' },
  after('debug.go', 'func GOMAXPROCS(n int) int {', 'n = 0'),
  // The scheduler's count of steps includes those of the garbage collector, so it must decide nothing.
  { file: 'proc.go', from: 'pp.schedtick%61 == 0 &&', to: 'false &&' },
  // When no goroutine can run, the clock jumps to the next timer.
  {
    file: 'proc.go',
    from: idle,
    to: `if pollUntil != 0 { faketime = max(faketime, pollUntil); goto top }; ${idle}`,
  },
  // Many solutions seed their election timeouts with the clock. If all nodes read the same time, they would
  // split the vote forever. So starting a goroutine takes time, and timers fire a little late, as real ones do.
  after('proc.go', 'func newproc(fn *funcval) {', 'faketime++'),
  after('time.go', 'func timeSleep(ns int64) {', 'ns = labLate(ns)'),
  after('time.go', 'arg any, c *hchan) *timeTimer {', 'when = labLate(when)'),
  after('time.go', 'func resetTimer(t *timeTimer, when, period int64) bool {', 'when = labLate(when)'),
  // Random numbers depend on the seed alone, and not on how many threads the runtime has started.
  { file: 'rand.go', from: 'globalRand.state.Init(*seed)', to: 'globalRand.state.Init([32]byte{1})' },
  // The rest of this function seeds a new thread's generators from `rand`. Since Go 1.27, there are two.
  after('rand.go', 'mp.cheaprand =', '1; if true { return }; _ ='),
  after('rand.go', 'func rand() uint64 {', 'if true { return labNext(&labRandom) }'),
  // `faketime` would put a binary header before each print. Both streams go to standard output instead.
  { file: 'time_fake.go', from: 'if !(fd == 1 || fd == 2) {', to: 'if fd == 2 { fd = 1 }; if true {' },
  // Standard output is a socket, which Linux cannot open by its name in /dev.
  after(
    '../os/file.go',
    'func OpenFile(name string, flag int, perm FileMode) (*File, error) {',
    'if name == "/dev/stdout" || name == "/dev/stderr" { if fd, err := syscall.Dup(1); err == nil { return NewFile(uintptr(fd), name), nil } }',
  ),
  // The tests spend much of their time on encoding commands of type int. This shortcut writes the same bytes: the
  // type's name and id, the length of the rest, a zero, and the value.
  after(
    '../encoding/gob/encode.go',
    'func (enc *Encoder) encodeInterface(b *encBuffer, iv reflect.Value) {',
    String.raw`if v := iv.Elem(); v.Kind() == reflect.Int && v.Type() == reflect.TypeOf(0) { b.WriteString("\x03int\x04\x00\x00"); at, s := b.Len(), enc.newEncoderState(b); s.encodeInt(v.Int()); enc.freeEncoderState(s); b.Bytes()[at-2] = byte(b.Len()-at+1); return }`,
  ),
  // The package `seeded` counts these bytes.
  hook('../os/file.go', 'func (f *File) Write(b []byte) (n int, err error) {', 'len(b)'),
  hook(
    '../encoding/gob/encoder.go',
    'func (enc *Encoder) writeMessage(w io.Writer, b *encBuffer) {',
    'b.Len()',
  ),
  {
    file: 'time_fake.go',
    from: 'var faketimeState struct {',
    to: `var labRandom, labLateness uint64

func init() {
	labRandom, labLateness = ^labSeed, labSeed+1
	faketime += int64(labNext(&labLateness) % 1e9)
	// Print the running goroutine and exit when the limit of CPU time is reached.
	sigtable[_SIGXCPU].flags = _SigThrow
}

// labLate adds up to 0.2 ms to a duration or a deadline.
func labLate(ns int64) int64 {
	if ns <= 0 || ns > maxWhen-1e9 {
		return ns
	}
	return ns + int64(labNext(&labLateness)%200e3)
}

var faketimeState struct {`,
  },
];
