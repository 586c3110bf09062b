/** Sets `RAFT_LAB_DISKS` until the result is disposed of. */
export function selectDisks(kind: 'auto' | 'recorder' | 'loop' | 'none'): Disposable {
  const before = process.env.RAFT_LAB_DISKS ?? '';
  process.env.RAFT_LAB_DISKS = kind;
  return { [Symbol.dispose]: () => void (process.env.RAFT_LAB_DISKS = before) };
}
