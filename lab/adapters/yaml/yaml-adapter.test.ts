import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { outcomeOf, settings, start } from './testdata/mock-node.ts';
import { folder } from './testdata/store-files.ts';

describe('starting a node', () => {
  test('may take longer', async () => {
    expect((await start('command: kv\nstartMs: 90000')).adapter.startMs).toBe(90_000);
  });

  test.each([
    ['{id} {n-1} {n1.ip}:{port+1} {count}', "''", ['n2', '1', '10.0.0.1:8001', '3']],
    ['{data} {v}', "'-d {data}'", ['/a b/{n}', '-d', '/a b/{n}']],
    [`--a="b c" '{"n":{n}}' \\{n} \${n} {v}`, "''", ['--a=b c', '{"n":2}', '{n}', '${n}']],
    ['{v} {n3.v} {n1.v}', '[a, b]', ['b', 'b', 'a']],
    ['{v}', "{ all: '{n-1}={id}' }", ['0=n1,1=n2,2=n3']],
    ['[{v}]', `{ others: '"{id}"', separator: ';' }`, ['["n1";"n3"]']],
    ['{v} "{v}"', "{ others: '-p {id}', separator: ' ' }", ['-p', 'n1', '-p', 'n3', '-p n1 -p n3']],
    ['{v}', "{ earlier: '{id}' }", ['n1']],
    [
      '{n1.v} {v} {n3.v} {n4.v} {n5.v}',
      '[007, 1.10, 0x1F, True, 1e3]',
      ['007', '1.10', '0x1F', 'True', '1e3'],
    ],
    ['{v}', '18446744073709551557', ['18446744073709551557']],
    ["'{{ GetIP }}' {{GetIP}} {{v}}", 'a', ['{{ GetIP }}', '{{GetIP}}', '{a}']],
  ])('the arguments %s with the variable %s', async (line, variable, expected) => {
    expect((await start(`command: kv ${line}\nvars: { v: ${variable} }`)).launch.arguments).toEqual(expected);
  });

  test.each([
    ['{join} x', { id: 'n1' }, ['-b', 'x']],
    ['x', {}, ['x', '-j', 'n1']],
    ['{join} x', { isFirstStart: false }, ['x']],
  ])('only a first start bootstraps or joins: %s %j', async (line, own, expected) => {
    const { adapter, launch } = await start(`command: kv ${line}\nbootstrap: -b\njoin: -j n1`, own);
    expect([adapter.startsInOrder, launch.arguments]).toEqual([true, expected]);
  });

  test('paths of files lead to the folder, unlike subcommands, directories and generated files', async () => {
    for (const name of ['n2.py', 'serve', 'a.conf']) writeFileSync(join(folder, name), 'id={n}');
    mkdirSync(join(folder, 'data'));
    const yaml = 'command: kv --f={id}.py serve ./data ./a.conf\nfiles: { a.conf: { from: a.conf } }';
    const { adapter, launch } = await start(`${yaml}\nenv: { HERE: '{here}' }`);
    expect(launch).toEqual({
      arguments: [`--f=${folder}/n2.py`, 'serve', './data', './a.conf'],
      environment: { HERE: folder },
      startsInData: true,
    });
    expect(await adapter.prepareNode?.(settings)).toEqual({ 'a.conf': 'id=2' });
    expect((await start(yaml, { mountedAt: '/node' })).launch.arguments?.[0]).toBe('--f=/node/n2.py');
  });

  test('a node gets a copy of any other file, and must not change it', async () => {
    writeFileSync(join(folder, 'state-2.json'), '');
    const { adapter, launch, node, respond } = await start('command: kv --state=./state-{n}.json');
    expect(launch.arguments).toEqual([`--state=${settings.data}/state-2.json`]);
    expect(await adapter.prepareNode?.(settings)).toEqual({ 'state-2.json': Buffer.from('') });
    expect(await adapter.prepareNode?.({ ...settings, id: 'n1' })).toEqual({});
    const readWith = (content: string): Promise<unknown> => {
      const stdout = createHash('sha256').update(content).digest('hex');
      adapter.launch({ ...settings, token: content });
      respond('404');
      return adapter.read(
        { ...node, token: content, exec: () => Promise.resolve({ code: 0, stdout, stderr: '' }) },
        'x',
      );
    };
    expect(await readWith('')).toBeNull();
    await expect(readWith('changed')).rejects.toMatchObject({ code: 'usage' });
  });

  test('a join continues at the request that failed, and then runs its command', async () => {
    const { adapter, node, sent, respond } = await start(
      `joinRequest: ['POST /add/{id}', 'POST /promote/{id}']\njoinCommand: sh -c 'echo $0 >joined' {id}@{address}`,
    );
    const joiner = { ...settings, id: 'n3' };
    respond('200', '500');
    await expect(adapter.join?.(node, joiner, node)).rejects.toThrow('/promote/n3');
    await adapter.join?.(node, joiner, node);
    expect(sent.map(({ path }) => path)).toEqual(['/add/n3', '/promote/n3', '/promote/n3']);
    expect(readFileSync(join(folder, 'joined'), 'utf8')).toBe('n3@127.0.0.1:1\n');
  });
});

describe('requests', () => {
  test.each(['', 'Z2d', ' "a"&b=/{key}\n$& ', '键😀'])('%j travels as letters and digits', async (text) => {
    const { adapter, node, sent, respond } = await start('');
    await adapter.write(node, text, text);
    expect(`${sent[0]?.path} ${String(sent[0]?.body)}`).toMatch(/^\/[a-z\d]+ [a-z\d]+$/i);
    respond(`200 ${String(sent[0]?.body)}`);
    expect(await adapter.read(node, text)).toBe(text);
  });

  test.each([
    ['{"v":"{value|base64}"}', '{"v":"dnFhcXY="}', 'application/json'],
    ['v={value|base64}', 'v=dnFhcXY%3D', 'application/x-www-form-urlencoded'],
    ['SET {value}', 'SET vqaqv', 'text/plain'],
  ])('the body %s', async (template, body, type) => {
    const { adapter, node, sent } = await start(`write: PUT /{key} ${template}\nheaders: { X-To: '{id}' }`);
    await adapter.write(node, 'x', 'a');
    expect(sent).toMatchObject([{ body, headers: { 'content-type': type, 'x-to': 'n2' } }]);
  });

  test.each([false, true])('clusters share their keys only among fake peers: %s', async (hasFakePeers) => {
    const paths = new Set<unknown>();
    for (const token of ['a', 'b']) {
      const { adapter, node, sent } = await start('', { token, hasFakePeers });
      await adapter.write(node, 'x', 'a');
      paths.add(sent[0]?.path);
    }
    expect(paths.size).toBe(hasFakePeers ? 1 : 2);
  });

  test('a client program gets encoded data, and its error text is no value', async () => {
    const script = `console.log('{"ready":true}');
      require('readline').createInterface(process.stdin).on('line', (line) => {
        require('fs').appendFileSync('requests', line);
        console.log(JSON.stringify({ id: JSON.parse(line).id, ok: true, value: 'no leader' }));
      });`;
    writeFileSync(join(folder, 'client.cjs'), script);
    const { adapter, node } = await start('port: 1\nclient: node client.cjs');
    try {
      await adapter.write(node, 'x', '');
      await expect(adapter.read(node, 'x')).rejects.toThrow('no leader');
      expect(readFileSync(join(folder, 'requests'), 'utf8')).toContain('"value":"vqqv"');
    } finally {
      await adapter.dispose?.(node.token);
    }
  });
});

test('appended values are read back as one text, and local reads are declared', async () => {
  const { adapter, node, sent, respond } = await start('append: POST /{key} {value}\nlocalReads: followers');
  for (const value of ['a1;', 'qvvq;']) await adapter.append?.(node, 'x', value);
  respond(`200 ${sent.map(({ body }) => body).join('')}`);
  expect([await adapter.read(node, 'x'), adapter.localReads]).toEqual(['a1;qvvq;', 'followers']);
  await expect(start('localReads: true')).rejects.toThrow('all or followers');
});

describe('responses', () => {
  test.each([
    ['', '200 "vqaqv"\n', 'a'],
    ['', '404', null],
    ["missing: ''", '202', 'unknown'],
    ['missing: absent', '200 {"absent":false,"error":"timeout"}', 'unknown'],
    ['value: v', '200 \uFEFF{"v":"vqaqv"}', 'a'],
    ['', '404 no leader', 'unknown'],
    ['', '200', 'unknown'],
    ['', '200 error', 'unknown'],
    ['', '500 vqaqv', 'unknown'],
    ['missing: 404', '404 Not Leader', 'refused'],
    ['value: kvs.0.v, base64: true', '200 {"kvs":[{"v":"dnFhcXY="}]}', 'a'],
    ['value: v', '200 {"error":"timeout"}', 'unknown'],
    ['value: /v=(\\w+)/', '200 v=vqaqv;', 'a'],
    ['missing: not found', '503 leader not found', 'unknown'],
    ['missing: not\u00A0found', '404 not found', null],
    ['missing: 500 not found', '500 Key not found.', null],
    ["missing: { v: '', error: null }", '200 {"v":""}', null],
    ["missing: { v: '', error: null }", '200 {"v":"","error":"timeout"}', 'unknown'],
    ['missing: { v: null }', '200 timeout', 'unknown'],
    ['missing: not found', '404 {"error":"leader not found"}', 'unknown'],
    ['missing: 404', '404 {"error":"not leader"}', 'unknown'],
    [`missing: '404 {"errors":[]}'`, '404 {"errors":[]}\n', null],
    ['missing: { $status: 500, code: 5 }', '500 {"code":5}', null],
    ['missing: { $status: 500, code: 5 }', '404 {"code":5}', 'unknown'],
  ])('a read with {%s} takes %j for %s', async (fields, response, expected) => {
    const { adapter, node, respond } = await start(
      `read: { request: 'GET /{key}', ${fields} }\nrefused: not leader`,
    );
    respond(response);
    expect(await outcomeOf(adapter.read(node, 'x'))).toBe(expected);
  });

  test.each([
    ['', '200 OK\n', undefined],
    ['', '200 {"success":false}', 'unknown'],
    ['', '307', 'unknown'],
    ['', '202', 'unknown'],
    ['ok: { queued: true }', '202 {"queued":true}', 'unknown'],
    ['ok: 202', '202', undefined],
    ['ok: done', '200 {"done": false}', 'unknown'],
    ['ok: done', '200 done=0 term=2', 'unknown'],
    ['ok: done', '200 Not yet done', 'unknown'],
    ['ok: done', '200 Done\n', undefined],
    ['ok: done', '200 "done"', undefined],
    ['ok: done', '200 cannot be sure that it is done', 'unknown'],
    ['ok: /^done:/', '200 done: no errors', undefined],
    ['ok: ok', '200 {"ok":0.0}', 'unknown'],
    ['ok: ok', '200 {"error":"timeout, retry ok"}', 'unknown'],
    ['ok: result', '200 {"result":null,"error":"timeout"}', 'unknown'],
    [`ok: '{"Ok":null}'`, '200 {"Ok":null}', undefined],
    ['ok: true', '200 {"done":false,"retry":true}', 'unknown'],
    ['ok: { code: 000, v: 1.0, done: True }', '200 {"code":"000","v":1.0,"done":true}', undefined],
    ['ok: ok', '200 broken', 'unknown'],
    ['ok: { success: true }', '200 {"success":true}', undefined],
    ['ok: { success: true }', '200 {"success":false}', 'unknown'],
  ])('a write with {%s} takes %j for %s', async (fields, response, expected) => {
    const { adapter, node, respond } = await start(`write: { request: 'PUT /{key} {value}', ${fields} }`);
    respond(response);
    expect(await outcomeOf(adapter.write(node, 'x', 'a'))).toBe(expected);
  });

  test.each([
    ['not leader', '200 Not Leader', 'refused'],
    ['not leader', '200 {"error":"not leader"}', 'unknown'],
    ['not leader', '504 appended, but not leader any more', 'unknown'],
    ['not leader', '504 {"error":"timeout","last":"not leader"}', 'unknown'],
    ['{ error: not leader }', '200 {"error":"not leader"}', 'refused'],
    ['not leader', '200 {"index":7}', undefined],
  ])('with ok: 200 and refused: %s, a write takes %j for %s', async (refused, response, expected) => {
    const { adapter, node, respond } = await start(
      `write: { request: 'PUT /{key} {value}', ok: 200 }\nrefused: ${refused}`,
    );
    respond(response);
    expect(await outcomeOf(adapter.write(node, 'x', 'a'))).toBe(expected);
  });

  test.each([
    ['done', '200 {"result":{"state":"done"}}', '{ result.state: done }'],
    ['success', '200 {"index":7,"success":true}', '{ success: true }'],
    ['true', '200 {"a.b":[true]}', `{ '"a.b".0': true }`],
    ['409 in use', '409 {"errors":["kv: in use"]}', '{ $status: 409, errors.0: "kv: in use" }'],
    ['"errors":[]', '200 {"errors":[]}', `'{"errors":[]}'`],
    ['201 done', '201 done: 7', '"201 /^done: 7$/"'],
  ])('the words %s leave %j unknown, and the error offers %s', async (words, response, offered) => {
    const write = async (ok: string): Promise<void> => {
      const { adapter, node, respond } = await start(`write:\n  request: PUT /{key} {value}\n  ok: ${ok}`);
      respond(response);
      await adapter.write(node, 'x', 'a');
    };
    await expect(write(`'${words}'`)).rejects.toThrow(offered);
    await expect(write(offered)).resolves.toBeUndefined();
  });

  test.each([
    ['a', '200 true', true],
    ['a', '200 false', false],
    ['a', '500 false', 'unknown'],
    ['a', '200 {"error":"timeout","retry":"false alarm"}', 'unknown'],
    [null, '200 true', 'refused'],
  ])('a compare-and-set from %s takes %j for %s', async (from, response, expected) => {
    const { adapter, node, respond } = await start(
      "cas: { request: 'PUT /{key}/{from} {value}', mismatch: false }",
    );
    respond(response);
    expect(await outcomeOf(adapter.compareAndSet?.(node, 'x', from, 'b'))).toBe(expected);
  });

  test.each([
    ['role: r, term: t', '200 {"r":"StateLeader","t":"4"}', { role: 'leader', term: 4 }],
    ['role: .', '200 not leader', { role: 'follower' }],
    ['role: .', '200 ServerKind::Leader', { role: 'leader' }],
    ['role: .', '200 raft.LeaderRole@1f', { role: 'leader' }],
    ['role: .', '200 LeaderStatus.FOLLOWER', { role: 'follower' }],
    ['role: .', '200 Follower (leader: n1)', { role: 'follower' }],
    ['role: .', '200 PreLeader', { role: 'follower' }],
    ['isLeader: leader', '200 {"leader":false}', 'unknown'],
    ['role: r', '200 {"r":2}', 'unknown'],
    ['isLeader: { r: 2 }', '200 {"r":2}', { role: 'leader' }],
    ['leader: .', '200 "10.0.0.3:8300"', { leader: 'n3' }],
    ["leader: l, name: '{n-1}'", '200 {"l":0}', { leader: 'n1' }],
    ['leader: l', '503 no leader', {}],
  ])('a status with {%s} takes %j for %j', async (fields, response, expected) => {
    const { adapter, node, respond } = await start(`status: { request: GET /, ${fields} }`);
    respond(response);
    expect(await outcomeOf(adapter.status?.(node))).toEqual(expected);
  });
});

test.each([
  ['vqa#cqv', 'vqa#cqv', 'vqa#cqv'],
  ['wqabcqv', 'wqabcqv', 'wqabcqv'],
  ['vqab', 'vqab', 'vqab'],
  ['vqab', 'vqabcqv', 'unknown'],
  ['bad vqabcqv', 'bad vqabcqv', 'unknown'],
  ['vqabcqv locked', 'vqabcqv locked', 'unknown'],
])(
  'a damaged value counts only if a second read confirms it: %s, then %s',
  async (first, second, expected) => {
    const { adapter, node, respond } = await start('command: kv');
    respond(`200 ${first}`, `200 ${second}`);
    expect(await outcomeOf(adapter.read(node, 'x'))).toBe(expected);
  },
);
