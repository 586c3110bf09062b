import { parseJson } from '../../../support/parse-json.ts';
import type { LaunchSettings, NodeHandle } from '../../adapter.ts';
import { adapterFor } from '../../load-adapter.ts';
import { Refusal } from '../../refusal.ts';
import { storeFile } from './store-files.ts';

const members = ['n1', 'n2', 'n3'];
const nodes = [...members, 'n4', 'n5'];
const names = new Map(nodes.map((id) => [id, `${id}:7000`]));
export const settings: LaunchSettings = {
  ...{ id: 'n2', data: '/a b/{n}', listenPeer: '', listenClient: '', token: 'a', isFirstStart: true },
  ...{ members, names, peers: names, joins: false, heartbeatMs: 1, snapshotEntries: 1 },
  ips: new Map(nodes.map((id, at) => [id, `10.0.0.${at + 1}`])),
  electionMs: [10, 20],
};

/** Launches a mock node. `respond` queues its responses, such as `404 not found`; the default is `200`. */
export async function start(yaml: string, own: Partial<LaunchSettings> = {}) {
  const adapter = await adapterFor(storeFile(yaml));
  const launch = adapter.launch({ ...settings, ...own });
  const sent: { path: string; body: unknown; headers: unknown }[] = [];
  const responses: string[] = [];
  const node: NodeHandle = {
    ...{ id: 'n2', address: '127.0.0.1:1', leftMs: 30_000, token: own.token ?? settings.token },
    refuse(type, why) {
      throw new Refusal(type, why);
    },
    http(_method, path, request, options) {
      sent.push({ path, body: request, headers: options?.headers });
      const response = responses.shift() ?? '200';
      const body = response.slice(4);
      return Promise.resolve({
        status: Number(response.slice(0, 3)),
        headers: {},
        body,
        json: parseJson(body),
      });
    },
  };
  return { adapter, launch, node, sent, respond: (...more: string[]) => responses.push(...more) };
}

export const outcomeOf = (pending: Promise<unknown> | undefined): Promise<unknown> | undefined =>
  pending?.catch((error: unknown) => (error instanceof Refusal ? 'refused' : 'unknown'));
