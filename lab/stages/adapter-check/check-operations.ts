/**
 * Checks an adapter's operations on a healthy cluster (docs/reference/yaml-adapter.md#the-adapter-check). Every step is repeated until it
 * succeeds, because a stale read or an occasional lost write is the store's bug, and is left to the run.
 */
import { partialStatusSchema, type NodeId } from '../../formats/history/history.ts';
import { adapterLimitMs, storeStallMs } from '../../formats/history/limits.ts';
import { isolating } from '../../run/final-reads/isolated-reads.ts';
import type { StageContext } from '../stage.ts';
import { AdapterProbe, type ProbeCall, type ProbedCluster, type Setback } from './probe.ts';
import type { SetupProblem } from './setup-error.ts';

export interface CheckOptions {
  readonly voters: readonly NodeId[];
  readonly electionMs: readonly [min: number, max: number];
  /** The adapter's time for a start. A node may listen long before it serves. */
  readonly startMs?: number | undefined;
  readonly hasStatus: boolean;
  readonly hasCas: boolean;
  readonly hasAppend?: boolean;
  readonly hasLocalReads?: boolean;
  /** Whether the other nodes have joined the first one. */
  readonly hasJoiners: boolean;
  readonly signal: AbortSignal;
  readonly onProgress?: StageContext['onProgress'];
}

/** A step may have to wait for a node's start, for which the node contract allows this long. */
const stepMsMin = 10_000;
/** A step may also need an election, with a split vote or two. */
const electionsInStep = 3;
/** The fewest that can elect a leader without the first node. */
const votersMin = 3;
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryMs = 100;
/** The pauses between the tests of the joiners. Consul promotes a node only after it has been reachable for 10 to 20 s. */
const promotionPausesMs = [0, 1_000, 2_000, 4_000, 8_000, 30_000];
/** A few heartbeats, in which a follower learns of the preceding write. */
const visibleDelayMs = 200;
/**
 * The HTTP statuses that mean a wrong request. They get some time all the same, because a server may add its
 * routes late.
 */
const wrongRequestStatuses = [401, 404, 405, 415, 501];

/** No workload uses these keys. Like a workload's, they have only letters and digits. None is a prefix of another. */
const keyNamed = (name: string): string => `labcheck${name}0`;
const mainKey = keyNamed('main');
const unwrittenKey = keyNamed('unwritten');
const scratchKey = keyNamed('first');

/** @throws SetupError */
export async function checkOperations(cluster: ProbedCluster, options: CheckOptions): Promise<void> {
  const { voters, hasStatus, hasCas, signal } = options;
  const stepMs = stepMsOf(options);
  const probe = new AdapterProbe(cluster, voters, stepMs, signal, options.onProgress);
  await acceptsWrite(probe, options, stepMs);
  probe.show("checking the adapter's reads and writes");
  await readsBack(probe, 'old-1', 'lost-write');
  const missing = await readsMissing(probe);
  await readsBack(probe, 'new-2', 'overwrite');
  await Promise.all(
    voters.map(async (node) => {
      await hasJoined(probe, node, hasStatus, missing);
      await probe.eventually(async () => probe.misread(unwrittenKey, [await probe.read(node, unwrittenKey)]));
      await keepsWrites(probe, node);
    }),
  );
  if (options.hasJoiners && voters.length >= votersMin) await joinersVote(probe, stepMs, signal);
  if (hasCas) await comparesAndSets(probe);
  if (options.hasAppend === true) await appends(probe);
  if (hasStatus) await reportsLeader(probe);
}

/**
 * Waits until every node is a voter, as the checks of a run assume.
 * @throws SetupError
 */
export async function awaitFormation(cluster: ProbedCluster, options: CheckOptions): Promise<void> {
  const { voters, hasStatus, hasJoiners, signal } = options;
  const stepMs = stepMsOf(options);
  const probe = new AdapterProbe(cluster, voters, stepMs, signal, options.onProgress);
  await acceptsWrite(probe, options, stepMs);
  probe.show('waiting for all nodes to join');
  await readsBack(probe, 'old-1', 'lost-write');
  await Promise.all(voters.map((node) => hasJoined(probe, node, hasStatus)));
  if (hasJoiners && voters.length >= votersMin) await joinersVote(probe, stepMs, signal);
}

/** A local read may come from a cache, which may last as long as a stall. */
function stepMsOf({ electionMs, hasLocalReads = false }: CheckOptions): number {
  return Math.max(hasLocalReads ? storeStallMs : stepMsMin, electionsInStep * electionMs[1]);
}

async function acceptsWrite(
  probe: AdapterProbe,
  { hasStatus, startMs = 0 }: CheckOptions,
  stepMs: number,
): Promise<void> {
  probe.show('waiting for a node to accept a write');
  await probe.eventually(async () => {
    // An adapter may finish setting up its cluster during the status polls, as that of NATS does.
    if (hasStatus) await Promise.all(probe.nodes.map((node) => probe.status(node)));
    const calls = await Promise.all(probe.nodes.map((node) => probe.write(node, scratchKey, 'first-0')));
    if (calls.some(({ isOk }) => isOk)) return undefined;
    const unseen = calls.filter((call) => unrefusedStatus(call) < 300);
    const reads = await Promise.all(unseen.map(({ node }) => probe.read(node, scratchKey)));
    if (reads.some(({ body }) => body.value === 'first-0'))
      return { problem: 'unseen-success', calls: unseen, limitMs: stepMs / 2 };
    const statuses = calls.map(unrefusedStatus);
    if (statuses.every((status) => wrongRequestStatuses.includes(status)))
      return { problem: 'no-write', calls, limitMs: stepMs / 2 };
    const mayBeElecting = statuses.every((status) => status >= 500);
    const limitMs = Math.max(2 * stepMs, mayBeElecting ? adapterLimitMs : 0, startMs);
    return { problem: 'no-write', calls, limitMs, outputOf: probe.nodes[0] };
  });
}

/** Returns the store's HTTP status, or 503 if there is none or the adapter knows it as a refusal. */
function unrefusedStatus({ exchanges, body }: ProbeCall): number {
  return body.status === 503 ? 503 : (exchanges.at(-1)?.status ?? 503);
}

async function readsBack(probe: AdapterProbe, value: string, problem: SetupProblem): Promise<void> {
  await probe.eventually(async () => {
    const writes = await probe.onAnyNode((node) => probe.write(node, mainKey, value));
    const isRejected = problem === 'lost-write' && !writes.some(({ isOk }) => isOk);
    return unlessRead(probe, mainKey, value, { problem: isRejected ? 'no-write' : problem, calls: writes });
  });
}

/** Returns a setback unless some node returns the value. */
async function unlessRead(
  probe: AdapterProbe,
  key: string,
  value: string,
  setback: Setback,
): Promise<Setback | undefined> {
  const hasValue = ({ body }: ProbeCall): boolean => body.value === value;
  const reads = await probe.onAnyNode((node) => probe.read(node, key), hasValue);
  if (reads.some(hasValue)) return undefined;
  const found = probe.misread(key, reads) ?? { ...setback, calls: reads };
  const problem =
    found.problem === 'lost-write' && !reads.some(({ isOk }) => isOk) ? 'no-read' : found.problem;
  return { ...found, problem, calls: [...setback.calls, ...found.calls] };
}

/** Returns the store's HTTP response for a missing key. */
async function readsMissing(probe: AdapterProbe): Promise<string | undefined> {
  let calls: ProbeCall[] = [];
  await probe.eventually(async () => {
    calls = await probe.onAnyNode((node) => probe.read(node, unwrittenKey));
    if (calls.some(({ body }) => body.value === null)) return undefined;
    const misread = probe.misread(unwrittenKey, calls);
    return misread?.problem === 'shared-key' ? misread : { calls, ...misread, problem: 'missing-key' };
  });
  const exchange = calls[0]?.exchanges.at(-1);
  return exchange?.status === undefined ? undefined : exchange.response.replaceAll(unwrittenKey, mainKey);
}

async function hasJoined(
  probe: AdapterProbe,
  node: NodeId,
  hasStatus: boolean,
  missing?: string,
): Promise<void> {
  const isPeer = (leader: unknown): boolean => probe.nodes.some((peer) => peer === leader && peer !== node);
  await probe.eventually(async (isLate) => {
    const read = await probe.read(node, mainKey);
    if (read.isOk && read.body.value !== null) return probe.misread(mainKey, [read]);
    const follows = isPeer(read.body.leader) || (hasStatus && isPeer((await probe.status(node)).body.leader));
    if (!read.isOk) {
      if (follows || (await probe.cluster.peerBytesSent()).get(node) !== 0) return undefined;
      return { problem: 'not-joined', calls: [read], outputOf: node, limitMs: adapterLimitMs };
    }
    // A member that really responds "missing" serves stale reads, and the adapter is right.
    if (isLate && follows && missing !== undefined && read.exchanges.at(-1)?.response === missing)
      return undefined;
    // Some followers learn of a commit only with the next entry.
    await probe.onAnyNode((other) => probe.write(other, scratchKey, 'first-0'));
    return { problem: 'not-replicated', calls: [read], outputOf: node };
  });
}

/** A node may reject writes, but one that it acknowledges must become visible. */
async function keepsWrites(probe: AdapterProbe, node: NodeId): Promise<void> {
  const [key, value] = [keyNamed(`${node}write`), `${node}-3`];
  await probe.eventually(async () => {
    const write = await probe.write(node, key, value);
    return write.isOk ? unlessRead(probe, key, value, { problem: 'lost-write', calls: [write] }) : undefined;
  });
}

/**
 * A node may join as a learner. Until its promotion, the first node may commit alone, and a run would report
 * that as a violation. So the others must show that they can elect a leader.
 */
async function joinersVote(probe: AdapterProbe, stepMs: number, signal: AbortSignal): Promise<void> {
  const { links, clock } = probe.cluster;
  const [first = '', ...joiners] = probe.nodes;
  const write = (node: NodeId): Promise<ProbeCall> => probe.write(node, scratchKey, 'first-0');
  const pausesMs = [...promotionPausesMs];
  let elections = 0;
  await probe.eventually(async () => {
    const pauseMs = pausesMs.shift() ?? 0;
    probe.show(`waiting for ${joiners.join(', ')} to become voters, and to elect a leader without ${first}`);
    await clock.sleep(pauseMs, signal);
    // Across a silent cut, a joiner would wait for its own timeout on each request to the first node.
    await links.impose('adapter-check', isolating(first, joiners, 'close'));
    // A store with a bug also writes alone, so the first and the last attempt wait for an election anyway.
    const isAlone = pauseMs > 0 && pausesMs.length > 0 && (await write(first)).isOk;
    const untilNs = clock.nowNs() + (isAlone ? 0 : ++elections * stepMs * 1e6);
    let calls: ProbeCall[] = [];
    const isWritten = (): boolean => calls.some(({ isOk }) => isOk);
    while (!isWritten() && clock.nowNs() < untilNs) {
      await clock.sleep(retryMs, signal);
      calls = await Promise.all(joiners.map(write));
    }
    await links.lift('adapter-check');
    // After two long waits in vain, only the last attempt is left.
    if (elections > 1) pausesMs.splice(0, pausesMs.length - 1);
    const limitMs = pausesMs.length > 0 ? Infinity : 0;
    return isWritten() ? undefined : { problem: 'not-voters', calls, outputOf: joiners[0], limitMs };
  });
}

/** Each case must succeed on some node, and no node may give a wrong result. */
async function comparesAndSets(probe: AdapterProbe): Promise<void> {
  probe.show("checking the adapter's compare-and-set");
  let attempts = 0;
  await probe.eventually(async () => {
    attempts += 1;
    const byNode = await Promise.all(probe.nodes.map((node) => casCases(probe, node, attempts)));
    const isUnsupported = ({ body }: ProbeCall): boolean => body.type === 'method-not-allowed';
    const cases = byNode.flat();
    const failed = cases.find(
      ({ name, call, isRight }) =>
        !isRight &&
        !isUnsupported(call) &&
        (call.isOk || !cases.some((other) => other.name === name && other.isRight)),
    );
    return (
      failed && {
        problem: 'cas',
        calls: [{ ...failed.call, operation: `${failed.call.operation} (${failed.name})` }],
      }
    );
  });
}

interface CasCase {
  readonly name: string;
  readonly call: ProbeCall;
  readonly isRight: boolean;
}

async function casCases(probe: AdapterProbe, node: NodeId, attempt: number): Promise<CasCase[]> {
  const [key, newKey] = [keyNamed(`${node}try${attempt}cas`), keyNamed(`${node}try${attempt}new`)];
  const value = `${node}-4`;
  await probe.onAnyNode((other) => probe.write(other, key, value));
  // A store that compares with stale state gets more time in each attempt.
  await probe.cluster.clock.sleep((attempt - 1) * visibleDelayMs);
  const differs = await probe.cas(node, key, 'other-5', 'never-6');
  const matches = await probe.cas(node, key, value, 'swapped-7');
  const creates = await probe.cas(node, newKey, null, 'created-8');
  const { swapped, value: found = value } = differs.body;
  return [
    { name: 'the key has another value', call: differs, isRight: swapped === false && found === value },
    { name: 'the key has that value', call: matches, isRight: matches.body.swapped === true },
    { name: 'the key is missing', call: creates, isRight: creates.body.swapped === true },
  ];
}

/** Each attempt has its own key, because an append of unknown outcome may have taken effect. */
async function appends(probe: AdapterProbe): Promise<void> {
  probe.show("checking the adapter's append");
  let attempts = 0;
  await probe.eventually(async () => {
    const key = keyNamed(`try${(attempts += 1)}append`);
    const calls = [
      ...(await probe.onAnyNode((node) => probe.append(node, key, 'one;'))),
      ...(await probe.onAnyNode((node) => probe.append(node, key, 'two;'))),
    ];
    await probe.cluster.clock.sleep((attempts - 1) * visibleDelayMs);
    const hasBoth = ({ body }: ProbeCall): boolean => body.value === 'one;two;';
    const reads = await probe.onAnyNode((node) => probe.read(node, key), hasBoth);
    const isRight = calls.filter(({ isOk }) => isOk).length === 2 && reads.some(hasBoth);
    return isRight ? undefined : { problem: 'append', calls: [...calls, ...reads] };
  });
}

async function reportsLeader(probe: AdapterProbe): Promise<void> {
  probe.show('waiting for the statuses to agree on a leader');
  await probe.eventually(async () => {
    const calls = await Promise.all(probe.nodes.map((node) => probe.status(node)));
    const named = new Set(calls.flatMap(({ body }) => body.leader ?? []));
    const hasRoles = calls.some(({ body }) => body.role !== undefined);
    const isLeader = ({ node, body }: ProbeCall): boolean =>
      named.has(node) && (!hasRoles || body.role === 'leader');
    const agree = named.size === 0 ? !hasRoles : named.size === 1 && calls.some(isLeader);
    const areValid = calls.every(({ body }) => partialStatusSchema.safeParse(body).success);
    return agree && areValid ? undefined : { problem: 'status', calls };
  });
}
