import { expect, test } from '@jest/globals';
import { diskSpace, Machine, mebibyte } from './machine.ts';

const bytes = (mebibytes: number): string => `${mebibytes * mebibyte}\n`;
const common = {
  '/proc/meminfo': 'MemTotal:       16777216 kB\nMemFree: 1024 kB\nMemAvailable:    8388608 kB\n',
  '/proc/self/limits':
    'Max processes    50000    50000    processes\nMax open files    200    200    files\n',
  '/proc/self/uid_map': '         0          0 4294967295\n',
  '/proc/loadavg': '0.10 0.20 0.30 2/1000 4711\n',
};

/** The limits are on the pod, which is the parent of the lab's group. */
const v2 = {
  '/proc/self/cgroup': '0::/pod/job\n',
  '/proc/self/mountinfo': '30 23 0:26 / /cg rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n',
  '/cg/pod/job/memory.max': 'max\n',
  '/cg/pod/job/memory.events': 'oom 9\noom_kill 2\n',
  '/cg/pod/job/pids.max': 'max\n',
  '/cg/pod/memory.max': bytes(2_048),
  '/cg/pod/memory.current': bytes(2_040),
  '/cg/pod/memory.stat': `shmem ${bytes(100)}inactive_file ${bytes(1_000)}active_file ${bytes(500)}`,
  '/cg/pod/pids.max': '400\n',
  '/cg/pod/pids.current': '150\n',
  '/cg/pod/pids.events': 'max 3\n',
  '/cg/pod/cpu.max': '40000 100000\n',
};

/** A container sees its own group as the root of each mount. */
const v1 = {
  '/proc/self/cgroup': '8:pids:/docker/a\n4:memory:/docker/a\n2:cpu,cpuacct:/docker/a\n0::/\n',
  '/proc/self/mountinfo': ['pids', 'memory', 'cpu,cpuacct']
    .map((name) => `37 36 0:33 /docker/a /cg/${name} ro master:1 - cgroup cgroup rw,${name}\n`)
    .join(''),
  '/cg/memory/memory.limit_in_bytes': bytes(2_048),
  '/cg/memory/memory.usage_in_bytes': bytes(2_040),
  '/cg/memory/memory.stat': `inactive_file 0\ntotal_inactive_file ${bytes(1_000)}total_active_file ${bytes(500)}`,
  '/cg/memory/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 2\n',
  '/cg/pids/pids.max': '400\n',
  '/cg/pids/pids.current': '150\n',
  '/cg/pids/pids.events': 'max 3\n',
  '/cg/cpu,cpuacct/cpu.cfs_quota_us': '40000\n',
  '/cg/cpu,cpuacct/cpu.cfs_period_us': '100000\n',
};

function machineOf(files: Readonly<Record<string, string>>, uid: number): Machine {
  const all: Readonly<Record<string, string>> = { ...common, ...files };
  return new Machine((path) => all[path] ?? '', uid);
}

function freeOf(machine: Machine, wanted: string): number[] {
  return machine.limits().flatMap(({ resource, free }) => (resource === wanted ? free : []));
}

test.each([
  ['v2', v2],
  ['v1', v1],
])('the limits of cgroup %s are read, and its page cache counts as free', (_, files) => {
  const machine = machineOf(files, 0);
  expect(freeOf(machine, 'memory')).toEqual([8_192 * mebibyte, 1_508 * mebibyte]);
  expect(freeOf(machine, 'threads')).toEqual([250]);
  expect(machine.refusals()).toEqual({ memory: 2, threads: 3 });
  expect(machine).toMatchObject({ cores: 0.4, openFilesMax: 200 });
});

test('ulimit -u applies to everyone but root', () => {
  expect([0, 1_000].map((uid) => freeOf(machineOf({}, uid), 'threads'))).toEqual([[], [49_000]]);
});

test('disk space is counted in fragments, which can be smaller than the preferred block', () => {
  const shared = { type: 0, bsize: mebibyte, frsize: 4_096, blocks: 2_560, bavail: 256 };
  expect(diskSpace('it', '.', () => shared)).toMatchObject([{ total: 10 * mebibyte, free: mebibyte }]);
});
