/** Learns which data a healthy store returns unchanged. Its API or its adapter may have a limit, which is no bug. */
import {
  dataKinds,
  forkSeed,
  randomText,
  seededRandom,
  unusualKeys,
  unusualValues,
  type DataKind,
} from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { isVisible, writeUnchecked, type KeyValue } from './unchecked-writes.ts';

/** The first length is assumed to work. */
const valueLengths = [8, 32, 200, 800, 3_000, 16_384] as const;
/** No further kind of data is tried after this time. The whole run waits for this probe. */
const kindsWithinMs = 1_500;
/** A third of `kindsWithinMs`, so that data which gets no response leaves time to try other kinds. */
const requestTimeoutMs = 500;

/** What a store has accepted. A refusal is not kept, because a busy machine can cause one. */
interface Accepted {
  valueBytes: number;
  readonly kinds: Set<DataKind>;
}

const acceptedInPool = new WeakMap<object, Accepted>();

/** Limits the workload to what the store accepts. */
export async function probeData(
  context: RunContext,
  clients: Clients,
  { name, data }: Plan['workload'],
): Promise<void> {
  const { clock, recorder, signal, pool = {} } = context;
  const known = acceptedInPool.get(pool) ?? { valueBytes: valueLengths[0], kinds: new Set() };
  acceptedInPool.set(pool, known);
  const valueBytesMax = await probeValueLength(context, clients, known.valueBytes);
  known.valueBytes = Math.max(known.valueBytes, valueBytesMax);
  clients.workload.valueBytesMax = valueBytesMax;
  if (name !== 'mixed' || data === undefined) return;
  const untilNs = clock.nowNs() + kindsWithinMs * 1e6;
  const accepted: DataKind[] = [];
  const refused: DataKind[] = [];
  for (const kind of dataKinds.filter((each) => data.includes(each))) {
    const entries = samplesOf(kind);
    const { leader } = context.observer;
    if (entries.length === 0 || leader === null || clock.nowNs() >= untilNs || signal.aborted) continue;
    if (!known.kinds.has(kind) && (await returnsAll(leader, clients, entries))) known.kinds.add(kind);
    (known.kinds.has(kind) ? accepted : refused).push(kind);
  }
  clients.workload.acceptedData = accepted;
  recorder.observe({ f: 'workload-data', value: { accepted, refused, valueBytesMax } });
}

function samplesOf(kind: DataKind): KeyValue[] {
  const stem = `raft-lab-d${dataKinds.indexOf(kind)}`;
  return [
    ...unusualKeys(kind, stem).map((key, at) => ({ key, value: `sample0${at}` })),
    ...unusualValues(kind).map((value, at) => ({ key: `${stem}v${at}`, value })),
  ];
}

/** All writes precede all reads, so that two keys which the store takes for one are noticed. */
async function returnsAll(leader: NodeId, clients: Clients, entries: readonly KeyValue[]): Promise<boolean> {
  const writes = await Promise.all(
    entries.map((entry) => clients.sendUnrecorded({ f: 'write', ...entry }, leader, requestTimeoutMs)),
  );
  if (writes.some(({ type }) => type !== 'ok')) return false;
  const reads = await Promise.all(
    entries.map(({ key }) => clients.sendUnrecorded({ f: 'read', key }, leader, requestTimeoutMs)),
  );
  return reads.every((read, at) => read.type === 'ok' && read.answer.value === entries[at]?.value);
}

async function probeValueLength(context: RunContext, clients: Clients, known: number): Promise<number> {
  const random = seededRandom(forkSeed(context.plan.seed, 'value-length'));
  let accepted = known;
  for (const length of valueLengths.filter((each) => each > known)) {
    const entry = { key: `raft-lab-${length}`, value: randomText(random, length) };
    const hasTime = context.fairTime(context.plan.requestTimeoutMs, context.plan.recoverWithinMs);
    const node = await writeUnchecked(context, clients, entry, () => hasTime() && !context.signal.aborted);
    if (
      node === undefined ||
      !(await isVisible(context, clients, entry, node, () => !context.signal.aborted))
    )
      break;
    accepted = length;
  }
  return accepted;
}
