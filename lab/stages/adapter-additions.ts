/** Suggests the lines that would let the lab test more of a store with a YAML adapter. */
import { basename } from 'node:path';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import type { Store } from '../adapters/yaml/schema.ts';
import { seesInstalls } from '../check/properties/coverage-requirements.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { HistoryEvent } from '../formats/history/history.ts';

/** Returns a heading, and lines of YAML. These are not indented, so that they can be pasted into the file. */
export async function adapterAdditions(
  { adapter }: Pick<NodeSpec, 'adapter'>,
  history: readonly HistoryEvent[] = [],
): Promise<string[]> {
  if (!isYamlAdapter(adapter)) return [];
  const { readStore } = await import('../adapters/yaml/read-store.ts');
  // The user may have edited the file during the run, which must still get its verdict.
  const store = await readStore(adapter).catch(() => undefined);
  if (store === undefined) return [];
  const lines = [
    ...(store.client === undefined ? requests(store) : clientOperations(store)),
    // Only a run shows whether a client program's status counts the installs.
    ...(seesInstalls({ history }) ? [] : installs(store)),
  ];
  const heading = `To test more, adapt these lines to your store, and add them to ${basename(adapter)} (docs/reference/yaml-adapter.md):`;
  return lines.length === 0 ? [] : [heading, '', ...lines];
}

function canJoin({ join, joinRequest, joinCommand }: Store): boolean {
  return (join ?? joinRequest ?? joinCommand) !== undefined;
}

function* requests(store: Store): Generator<string> {
  if (store.members === undefined) {
    yield 'members: # membership changes';
    if (!canJoin(store)) yield '  add: POST /members {"id":"{id}","address":"{ip}:7000"}';
    yield '  remove: DELETE /members/{id}';
  }
  if (store.cas === undefined)
    yield* ['cas: # compare-and-set', '  request: PUT /kv/{key}?expect={from} {value}', '  mismatch: 409'];
  if (store.status === undefined)
    yield 'status: { request: GET /status, role: state, term: term } # leaders and terms';
}

function* clientOperations(store: Store): Generator<string> {
  const { members, operations = [] } = store;
  const hasMembers = members !== undefined || operations.includes('remove') || operations.includes('set');
  const changes = hasMembers ? [] : canJoin(store) ? ['remove'] : ['add', 'remove'];
  const all = new Set([...operations, ...changes, 'cas', 'status']);
  if (all.size === new Set(operations).size) return;
  yield '# The client program must implement these (docs/test/client-program.md).';
  yield `operations: [${[...all].join(', ')}]${store.operations === undefined ? '' : ' # replaces your list'}`;
}

function* installs({ snapshotInstallLine, status }: Store): Generator<string> {
  if ((snapshotInstallLine ?? status?.snapshotsInstalled) === undefined)
    yield 'snapshotInstallLine: installed snapshot # what a follower logs then';
}
