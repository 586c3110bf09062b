import { expect, test } from '@jest/globals';
import { whyGoFailed } from './go-environment.ts';

test.each([
  '# course/raft\nraft/raft.go:9:2: undefined: missing',
  '# course/raft\nraft/raft.go:9:2: cannot use "out of memory" (untyped string constant) as int value',
  'package course/raft-lab-node\n\timports course/raft: import cycle not allowed',
  '# course/raft-lab-node\nraft-lab-node/student.go:21:35: undefined: raft.Make',
  'go: errors parsing go.mod:\ngo.mod:3: unknown directive: og',
])('the code is at fault: %s', (output) => {
  expect(whyGoFailed(output)).toBeUndefined();
});

test.each([
  'failed to initialize build cache at /.cache/go-build: mkdir /.cache: permission denied',
  '# net/http\ncompile: writing output: write $WORK/b043/_pkg_.a: no space left on device',
  'course/raft: /usr/lib/go/pkg/tool/linux_amd64/compile: signal: killed',
  '# runtime/cgo\ncgo: C compiler "gcc" not found',
  'go: go.mod requires go >= 1.99 (running go 1.22.1; GOTOOLCHAIN=local)',
  'raft/log.go:4:2: module lookup disabled by GOPROXY=off',
  'go: a message of some later version',
  '# tinykv/raft-lab/raft\n9.go:39:85: cannot use rf.disk as raft.Storage value (missing method AppliedIndex)',
])('the machine or the lab is at fault: %s', (output) => {
  expect(whyGoFailed(output)).toContain(output);
});
