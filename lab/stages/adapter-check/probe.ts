/** Sends the requests of the adapter check, and keeps what a set-up error shows of them. */
import { EndpointError, type EndpointRequest } from '../../adapters/endpoint.ts';
import { ExchangeLog } from '../../adapters/transcript.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { storeChangeMs } from '../../formats/history/limits.ts';
import { excerpt } from '../../support/excerpt.ts';
import { extendedLimitMs } from '../../support/overload.ts';
import { parseJson } from '../../support/parse-json.ts';
import type { StageContext } from '../stage.ts';
import { describeSetupProblem, SetupError, type SetupProblem, type ShownCall } from './setup-error.ts';

export type ProbedCluster = Pick<
  Cluster,
  'endpoint' | 'clock' | 'links' | 'output' | 'peerBytesSent' | 'processorWaitMs'
>;

export interface ProbeCall extends ShownCall {
  readonly isOk: boolean;
  /** The adapter's result, as a response body of docs/reference/contract.md. */
  readonly body: Readonly<Record<string, unknown>>;
}

/** Why an attempt did not succeed. */
export interface Setback {
  readonly problem: SetupProblem;
  readonly calls: readonly ProbeCall[];
  /** How long after the first attempt this becomes an error. */
  readonly limitMs?: number;
  readonly outputOf?: NodeId | undefined;
  /** What the progress line gives in place of the problem's description. */
  readonly reason?: string;
}

/** Longer than a run's default, so that a slow first request is not taken for a wrong adapter. */
const requestTimeoutMs = 3_000;
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryMs = 100;
/** An adapter's error may quote the response before it names the fix. */
const resultCharactersMax = 800;
/** One wrong response may be a rare bug of the store, or follow a stall of the machine. An adapter's bug repeats. */
const attemptsMin = 3;

export class AdapterProbe {
  readonly cluster: ProbedCluster;
  readonly nodes: readonly NodeId[];
  readonly #onProgress: StageContext['onProgress'];
  readonly #limitMs: number;
  readonly #signal: AbortSignal;
  /** The key to which each value was sent. */
  readonly #keys = new Map<unknown, string>();
  #preferred: NodeId | undefined;
  #activity = '';

  constructor(
    cluster: ProbedCluster,
    nodes: readonly NodeId[],
    limitMs: number,
    signal: AbortSignal,
    onProgress?: StageContext['onProgress'],
  ) {
    this.#onProgress = onProgress;
    this.cluster = cluster;
    this.nodes = nodes;
    this.#limitMs = limitMs;
    this.#signal = signal;
  }

  /** Says what the check waits for. */
  show(activity: string): void {
    this.#activity = activity;
    this.#onProgress?.(activity);
  }

  read(node: NodeId, key: string): Promise<ProbeCall> {
    return this.#call(node, `read ${key}`, 'GET', `/registers/${key}`);
  }

  write(node: NodeId, key: string, value: string): Promise<ProbeCall> {
    this.#keys.set(value, key);
    return this.#call(node, `write ${key} = "${value}"`, 'PUT', `/registers/${key}`, { value });
  }

  cas(node: NodeId, key: string, from: string | null, to: string): Promise<ProbeCall> {
    const operation = `compare-and-set ${key} from ${JSON.stringify(from)} to "${to}"`;
    return this.#call(node, operation, 'POST', `/registers/${key}/cas`, { from, to });
  }

  append(node: NodeId, key: string, value: string): Promise<ProbeCall> {
    return this.#call(node, `append "${value}" to ${key}`, 'POST', `/registers/${key}/append`, { value });
  }

  status(node: NodeId): Promise<ProbeCall> {
    return this.#call(node, 'status', 'GET', '/status');
  }

  change(node: NodeId, operation: string, voters: readonly NodeId[]): Promise<ProbeCall> {
    return this.#call(node, operation, 'PUT', '/membership', { voters, learners: [] });
  }

  /** Returns a setback if a read has a result that no delay explains. */
  misread(key: string, reads: readonly ProbeCall[]): Setback | undefined {
    const wrong = reads.find(
      ({ isOk, body }) => isOk && body.value !== null && this.#keys.get(body.value) !== key,
    );
    if (wrong === undefined) return undefined;
    return {
      problem: this.#keys.has(wrong.body.value) ? 'shared-key' : 'wrong-value',
      calls: [wrong],
      limitMs: 0,
    };
  }

  /** Tries the nodes in turn, from the last successful one. Returns the first good call alone, or else all calls. */
  async onAnyNode(
    send: (node: NodeId) => Promise<ProbeCall>,
    isGood = ({ isOk }: ProbeCall) => isOk,
  ): Promise<ProbeCall[]> {
    const calls: ProbeCall[] = [];
    for (const node of new Set([this.#preferred ?? [], this.nodes].flat())) {
      const call = await send(node);
      calls.push(call);
      if (!isGood(call)) continue;
      this.#preferred = node;
      return [call];
    }
    return calls;
  }

  /**
   * Repeats `attempt` until it has no setback.
   * @param attempt is told whether the default limit has passed
   * @throws SetupError
   */
  async eventually(attempt: (isLate: boolean) => Promise<Setback | undefined>): Promise<void> {
    const { cluster } = this;
    const waitedMs = (): number => cluster.processorWaitMs?.() ?? 0;
    const [beganNs, waitedBeforeMs] = [cluster.clock.nowNs(), waitedMs()];
    const counts = new Map<SetupProblem, number>();
    for (;;) {
      const [elapsedMs, lostMs] = [(cluster.clock.nowNs() - beganNs) / 1e6, waitedMs() - waitedBeforeMs];
      const hasPassed = (limitMs = this.#limitMs): boolean => elapsedMs >= extendedLimitMs(limitMs, lostMs);
      const setback = await attempt(hasPassed());
      if (setback === undefined) {
        if (counts.size > 0) this.show(this.#activity);
        return;
      }
      const { problem, calls, limitMs = this.#limitMs, outputOf: node, reason } = setback;
      const count = (counts.get(problem) ?? 0) + 1;
      counts.set(problem, count);
      if (count >= attemptsMin && hasPassed(limitMs)) {
        const printed = node === undefined ? undefined : { node, output: await cluster.output(node) };
        throw new SetupError(problem, calls, printed);
      }
      if (limitMs !== Infinity) {
        const spent = describeWait(
          (cluster.clock.nowNs() - beganNs) / 1e6,
          limitMs,
          waitedMs() - waitedBeforeMs,
        );
        this.#onProgress?.(`retrying (${spent}): ${reason ?? describeSetupProblem(problem)}`);
      }
      await cluster.clock.sleep(retryMs, this.#signal);
    }
  }

  async #call(
    node: NodeId,
    operation: string,
    method: EndpointRequest['method'],
    path: string,
    fields?: object,
  ): Promise<ProbeCall> {
    this.#signal.throwIfAborted();
    const endpoint = this.cluster.endpoint(node, path === '/status' ? 'observer' : 'clients');
    const request = {
      method,
      path,
      timeoutMs: path === '/membership' ? storeChangeMs : requestTimeoutMs,
      ...(fields && { body: JSON.stringify(fields) }),
    };
    const transcript = new ExchangeLog();
    const response = await transcript
      .record(() => endpoint.send(request))
      .catch((error: unknown) => {
        if (!(error instanceof EndpointError)) throw error;
        return { status: undefined, body: JSON.stringify({ title: error.message }) };
      });
    const body = parseJson(response.body) as ProbeCall['body'];
    const isOk = response.status === 200;
    const result = isOk ? `ok ${method === 'PUT' ? '' : response.body}` : `error: ${String(body.title)}`;
    return {
      node,
      operation,
      exchanges: transcript.exchanges,
      result: excerpt(result, resultCharactersMax),
      isOk,
      body,
    };
  }
}

/** The limit grows while the machine is busy, and the attempts go on past it until there were enough of them. */
function describeWait(elapsedMs: number, limitMs: number, lostMs: number): string {
  const extendedMs = extendedLimitMs(limitMs, lostMs);
  if (elapsedMs >= extendedMs) return 'last attempts';
  const seconds = (ms: number): number => Math.round(ms / 1_000);
  const busy = seconds(extendedMs) > seconds(limitMs) ? ', under load' : '';
  return `${seconds(elapsedMs)} of ${seconds(extendedMs)} s${busy}`;
}
