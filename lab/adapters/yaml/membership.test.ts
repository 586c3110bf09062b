import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { MemberChange, NodeHandle } from '../adapter.ts';
import { outcomeOf, settings, start } from './testdata/mock-node.ts';
import { folder } from './testdata/store-files.ts';

const joiner = { ...settings, id: 'n4', joins: true, leader: 'n3', members: ['n2', 'n3', 'n4'] };

function changeWith(node: NodeHandle): MemberChange {
  return { subject: { ...node, id: 'n4' }, settings: joiner, voters: ['n2', 'n4'], learners: ['n3'] };
}

test.each([
  [settings, '3 1,2,3 1,2,3,4,5 new 10.0.0.1 n1'],
  [joiner, '3 2,3,4 1,2,3,4,5 existing 10.0.0.3 n3'],
  [{ ...joiner, id: 'n1' }, '4 1,2,3,4 1,2,3,4,5 existing 10.0.0.3 n3'],
])('a node that is added starts with the current members and leader (%#)', async (own, expected) => {
  const yaml = `command: kv {count} {a} {b} {c}\nbootstrap: -b\njoin: '{n1.ip} {leader.id}'
vars: { a: { all: '{n}' }, b: { all: '{n}', spares: true }, c: { initial: new, added: existing } }`;
  expect((await start(yaml, own)).launch.arguments?.join(' ')).toBe(expected);
});

test.each([
  [
    'each: m, node: urls.0, isLearner: { l: true }',
    '{"m":[{"urls":["http://10.0.0.1:1"]},{"urls":["n4"],"l":true}]}',
  ],
  ["each: configs, learners: nodes, name: '{n}'", '{"configs":[[1]],"nodes":{"1":{},"4":{}}}'],
  ['isLearner: { voter: false }', '{"n1":{"voter":true},"n4":{"voter":false}}'],
  ['node: /^\\w+/, isLearner: nonvoter', 'n1 voter\nn4 nonvoter\n'],
  ['each: /voter=(\\w+)/, learners: /learner=(\\w+)/', 'voter=n1 learner=n4'],
])('a list with {%s}', async (fields, body) => {
  const { adapter, node, respond } = await start(
    `members: { remove: PUT /, list: { request: GET /, ${fields} } }`,
  );
  respond(`200 ${body}`);
  expect(await adapter.members?.list?.(node)).toEqual({ voters: ['n1'], learners: ['n4'] });
});

test.each(['200 []', '200 ["n1","other"]', '200 no leader', '500 ["n1"]'])(
  '%s is no list',
  async (response) => {
    const { adapter, node, respond } = await start('members: { remove: PUT /, list: GET / }');
    respond(response);
    expect(await outcomeOf(adapter.members?.list?.(node))).toBe('unknown');
  },
);

test('a 64-bit id from the list keeps its digits', async () => {
  const { adapter, node, respond, sent } = await start(
    "members: { remove: 'DELETE /{memberId}', list: { request: GET /, node: name, id: id } }\ntransfer: PUT /{memberId}",
  );
  const list = '200 [{"name":"n4","id":18446744073709551557}]';
  respond(list, '200', list);
  await adapter.members?.remove?.(node, 'n4', changeWith(node));
  expect(sent[1]?.path).toBe('/18446744073709551557');
  expect(await outcomeOf(adapter.transfer?.(node, 'n1'))).toBe('refused');
});

test.each([
  ['', '204', undefined],
  ['', '200 {"Err":"timeout"}', 'unknown'],
  ['ok: 200', '200 {"index":1}', undefined],
  ['ok: 200', '200 not leader', 'refused'],
])('a change with {%s} takes %j for %s', async (fields, response, expected) => {
  const { adapter, node, respond, sent } = await start(
    `vars: { voters: { all: '{n}' } }\nrefused: not leader\nmembers: { set: 'PUT / [{voters}]', ${fields} }`,
  );
  respond(response);
  expect(await outcomeOf(adapter.members?.set?.(node, changeWith(node)))).toBe(expected);
  expect(sent[0]?.body).toBe('[2,4]');
});

test('a change that has begun is not refused, and starts over only after its success', async () => {
  const { adapter, node, respond, sent } = await start(
    'joinRequest: [PUT /a, PUT /b]\nrefused: 307\nmembers: { remove: PUT / }',
  );
  const add = (): unknown => outcomeOf(adapter.members?.add?.(node, 'n4', '', changeWith(node)));
  respond('200', '307');
  expect([await add(), await add(), await add()]).toEqual(['unknown', undefined, undefined]);
  expect(sent.map(({ path }) => path).join('')).toBe('/a/b/b/a/b');
});

test.each([
  [0, undefined],
  [1, 'unknown'],
])('a command on the member that exits with %d', async (code, expected) => {
  const { adapter, node } = await start(
    "members: { remove: { command: 'ctl {id} {leader.id}', to: member } }",
  );
  const commands: unknown[] = [];
  const exec: NodeHandle['exec'] = (argv) => {
    commands.push(argv);
    return Promise.resolve({ code, stdout: 'OK\n', stderr: '' });
  };
  expect(await outcomeOf(adapter.members?.remove?.(node, 'n4', changeWith({ ...node, exec })))).toBe(
    expected,
  );
  expect(commands).toEqual([['ctl', 'n4', 'n2']]);
});

test('a client program changes and lists the members', async () => {
  const script = `console.log('{"ready":true}');
    require('readline').createInterface(process.stdin).on('line', (line) => {
      require('fs').writeFileSync('request', line);
      console.log(JSON.stringify({ id: JSON.parse(line).id, ok: true, voters: ['n2', 'n1'], learners: null }));
    });`;
  writeFileSync(join(folder, 'client.cjs'), script);
  const { adapter, node } = await start('port: 1\nclient: node client.cjs\noperations: [remove, list]');
  try {
    expect(await adapter.members?.list?.(node)).toEqual({ voters: ['n1', 'n2'], learners: [] });
    await adapter.members?.remove?.(node, 'n4', changeWith(node));
    const request: unknown = JSON.parse(readFileSync(join(folder, 'request'), 'utf8'));
    expect(request).toMatchObject({ op: 'remove', node: 'n2', member: 'n4', memberIp: '10.0.0.4' });
  } finally {
    await adapter.dispose?.(node.token);
  }
});

test('each attempt looks its values up again', async () => {
  const { adapter, node, respond, sent } = await start(
    "refused: 412\nmembers: { set: [{ request: GET /, keep: { index: . } }, 'PUT /{index}'] }",
  );
  const set = (): unknown => outcomeOf(adapter.members?.set?.(node, changeWith(node)));
  respond('200 1', '412', '200 2');
  expect([await set(), await set()]).toEqual(['refused', undefined]);
  expect(sent.at(-1)?.path).toBe('/2');
});
