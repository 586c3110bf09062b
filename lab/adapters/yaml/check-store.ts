/** Finds the errors in a YAML adapter that its schema cannot express. */
import type { Path } from '../../formats/plan/located-document.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { intendedName } from '../../support/similar-names.ts';
import { memberOperations } from '../client-program/protocol.ts';
import { partsOfCondition } from './conditions.ts';
import { patternOf } from './responses.ts';
import { nodesMax, type Store } from './schema.ts';
import { builtInNames, portOf } from './scope.ts';
import { partsOfRequest, placeholdersIn, wordsOf } from './template.ts';

type Field = keyof Store;
type Found = readonly [path: Path, message: string];

export function problemsOf(store: Store): Found[] {
  return [...contradictions(store), ...memberProblems(store), ...templateProblems(store)];
}

export function keptNames(store: Store): string[] {
  return keepPaths(store).map((path) => String(path.at(-1)));
}

function keepPaths({ setup, afterStart, joinRequest, members, transfer, snapshot, maintain }: Store): Path[] {
  const texts = [...textsIn({ setup, afterStart, joinRequest, members, transfer, snapshot, maintain }, [])];
  return texts.map(([path]) => path).filter((path) => path.at(-2) === 'keep');
}

const variableCharactersMax = 100_000;

const excludes: Partial<Record<Field, readonly Field[]>> = {
  command: ['arguments'],
  compose: ['command', 'arguments', 'image', 'bootstrap', 'join'],
  // A node that bootstraps alone would not count its fake peers as voters, and so fail the conformance tests.
  wire: ['bootstrap', 'join', 'joinRequest', 'joinCommand'],
  client: ['read', 'write', 'cas', 'append', 'status'],
};
const requires: Partial<Record<Field, Field>> = { operations: 'client', wire: 'peerPort' };

/** The placeholders that a field has besides those of its node. */
const dataOf: Partial<Record<Field, readonly string[]>> = {
  command: ['join'],
  arguments: ['join'],
  env: ['join'],
  files: ['join'],
  bootstrap: [],
  join: [],
  joinRequest: [],
  joinCommand: ['address'],
  setup: [],
  afterStart: [],
  members: [],
  transfer: [],
  snapshot: [],
  maintain: [],
  digest: [],
  headers: [],
  read: ['key'],
  write: ['key', 'value'],
  cas: ['key', 'value', 'from'],
  append: ['key', 'value'],
  status: [],
  refused: ['key'],
};

function* contradictions(store: Store): Generator<Found> {
  const has = (field: Field): boolean => store[field] !== undefined;
  for (const field of (Object.keys(store) as Field[]).filter(has)) {
    for (const other of excludes[field]?.filter(has) ?? [])
      yield [[other], `cannot be combined with ${field}. Remove one of them`];
    const required = requires[field];
    if (required !== undefined && !has(required)) yield [[field], `needs the field ${required}. Add it`];
  }
  for (const field of ['read', 'write'] as const)
    if (!has(field) && !has('client')) yield [[field], 'is missing. Add the request, or a client program'];
  for (const field of ['port', 'peerPort', 'services'] as const) {
    const list = store[field];
    if (Array.isArray(list) && list.length !== store.nodes)
      yield [[field], `needs one entry for each of the ${store.nodes} nodes, but has ${list.length}`];
  }
  if (store.localhost === true && typeof store.port === 'number' && store.nodes !== 1)
    yield [['port'], `on localhost, each node needs its own, such as '{n+${store.port - 1}}'`];
  if (store.startsInOrder === false && (has('joinRequest') || has('joinCommand')))
    yield [['startsInOrder'], 'cannot be false, since the lab adds the nodes one by one. Remove it'];
  if (has('wire') && store.durability === 'none')
    yield [['wire'], 'enables tests that restart nodes, but the durability is none. Remove it'];
  if (has('client') && has('refused') && !has('members'))
    yield [['refused'], 'cannot be combined with client. Remove one of them'];
  const { status } = store;
  if (
    status !== undefined &&
    Object.keys(status).every((name) => ['request', 'headers', 'name'].includes(name))
  )
    yield [['status'], 'needs one of role, isLeader, leader and term'];
}

function* memberProblems({
  members,
  operations = [],
  join = '',
  joinRequest,
  joinCommand,
}: Store): Generator<Found> {
  const has = (name: (typeof memberOperations)[number]): boolean =>
    members?.[name] !== undefined || operations.includes(name);
  if (members === undefined && !memberOperations.some(has)) return;
  if (!has('remove') && !has('set'))
    yield [[members ? 'members' : 'operations'], 'needs remove or set. Add one of them'];
  if (members?.startsFirst === false && !has('add') && (joinRequest ?? joinCommand) === undefined)
    yield [
      ['members', 'startsFirst'],
      'cannot be false without add, since a new node then adds itself. Remove it',
    ];
  if (/(?<!\{)\bn1\b/.test(join))
    yield [
      ['join'],
      'names n1, which may be down or removed when a node is added. Use {leader.ip}, {leader.id} or {leader.port}',
    ];
}

function* templateProblems(store: Store): Generator<Found> {
  const known = [...builtInNames, ...keptNames(store)];
  const reserved = [builtInNames, ...Object.values(dataOf)].flat();
  function* nameProblems(path: Path, name: string): Generator<Found> {
    if (!/^[a-z_]\w*$/i.test(name)) yield [path, 'needs a name of letters, digits and underscores'];
    if (reserved.includes(name)) yield [path, 'is a built-in placeholder. Choose another name'];
  }
  for (const path of keepPaths(store)) yield* nameProblems(path, String(path.at(-1)));
  const lengths = new Map<string, number>();
  for (const [name, variable] of Object.entries(store.vars ?? {})) {
    yield* nameProblems(['vars', name], name);
    if (known.includes(name, builtInNames.length))
      yield [['vars', name], 'is also a name in keep. Rename one of them'];
    for (const [path, text] of textsIn(variable, ['vars', name]))
      yield* attempt(path, () => {
        checkNames(text, known);
        const repeats = /^(all|others|earlier)$/.test(String(path[2])) ? nodesMax : 1;
        const length =
          repeats *
          placeholdersIn(text).reduce((sum, used) => sum + (lengths.get(used.name) ?? 0), text.length);
        if (length > variableCharactersMax)
          throw usage(`may expand to more than ${variableCharactersMax} characters. Nest fewer variables`);
        lengths.set(name, Math.max(length, lengths.get(name) ?? 0));
      });
    known.push(name);
  }
  for (const [field, data] of Object.entries(dataOf))
    for (const [path, text] of textsIn(store[field as Field], [field]))
      yield* attempt(path, () => {
        const isListed =
          store.members?.list !== undefined && /^(transfer|members\.(promote|remove))/.test(path.join('.'));
        checkNames(text, [...data, ...(isListed ? ['memberId'] : []), ...known]);
        checkSyntax(text, path);
      });
  for (const field of ['port', 'peerPort'] as const)
    yield* attempt([field], () => store[field] !== undefined && portOf(store[field], 'n1'));
  yield* attempt(['snapshotInstallLine'], () => patternOf(store.snapshotInstallLine ?? ''));
  yield* attempt(['client'], () => store.client !== undefined && checkClient(store.client));
  for (const field of ['read', 'write', 'cas', 'append'] as const) {
    if (store[field] === undefined) continue;
    const sent = JSON.stringify([store[field].request, store[field].headers]);
    const unsent = dataOf[field]?.find((name) => !new RegExp(`(?<![$\\\\])\\{${name}[|}]`).test(sent));
    if (unsent !== undefined)
      yield [[field], `the request lacks {${unsent}}. Add it to the path or the body`];
  }
}

/** Yields every text within a field. Names count too, since those of files and JSON fields are templates. */
export function* textsIn(value: unknown, path: Path): Generator<readonly [Path, string]> {
  if (typeof value === 'string') yield [path, value];
  if (typeof value !== 'object' || value === null) return;
  for (const [name, inner] of Object.entries(value)) {
    if (name.includes('{')) yield [[...path, name], name];
    yield* textsIn(inner, Array.isArray(value) ? path : [...path, name]);
  }
}

function* attempt(path: Path, check: () => unknown): Generator<Found> {
  try {
    check();
  } catch (error) {
    yield [path, messageOf(error)];
  }
}

function checkNames(template: string, known: readonly string[]): void {
  const unknown = placeholdersIn(template).find(
    ({ name, literal }) => literal === undefined && !known.includes(name),
  )?.name;
  if (unknown === undefined) return;
  if (unknown === 'memberId')
    throw usage('{memberId} needs members.list, and works only in promote, remove and transfer');
  const intended = intendedName(unknown, known);
  const fix =
    intended === undefined
      ? `Use one of ${known.join(', ')}, define it in vars, or write \\{${unknown}} for literal braces`
      : `Did you mean {${intended}}?`;
  throw usage(`unknown placeholder {${unknown}}. ${fix}`);
}

function checkSyntax(text: string, path: Path): void {
  const place = path.join('.');
  if (/^(env|files)\.|\bheaders\./.test(place)) return;
  if (place === 'command') checkProgram(text);
  else if (/^(arguments|bootstrap|join|joinCommand|(members\.)?\w+\.command)$/.test(place)) wordsOf(text);
  else if (/^(read|write|cas|status)\.(request|create)$/.test(place)) partsOfRequest(text);
  else if (/^(members\.)?\w+\.request$/.test(place))
    partsOfRequest(text, '. For a command, write { command: … }');
  else patternOf(partsOfCondition(text).body ?? '');
}

function checkProgram(command: string): void {
  const program = wordsOf(command)[0]?.text ?? '';
  if (/^\w+=/.test(program)) throw usage(`${program} needs a shell. Use the field env`);
  if (placeholdersIn(program).some(({ name }) => name !== 'here'))
    throw usage(`the first word must be the same on all nodes. Write: env ${program} …`);
}

function checkClient(command: string): void {
  wordsOf(command);
  if (placeholdersIn(command).some(({ name }) => name !== 'here'))
    throw usage('takes no placeholder but {here}, since each request names its node. Remove the others');
}
