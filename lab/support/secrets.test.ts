/** @isolated because the known secrets belong to the module. */
import { expect, test } from '@jest/globals';
import { traceKinds } from '../formats/history/trace.ts';
import { markup } from './escape.ts';
import { LineRedactor } from './line-redactor.ts';
import { isSecret } from './secret-names.ts';
import {
  redact,
  redactArguments,
  redactDocument,
  rememberArguments,
  rememberSecret,
  rememberSettings,
  rememberVariables,
} from './secrets.ts';
import { shellWord } from './shell-word.ts';

test.each(
  `API_TOKEN DB_PASS KV_AUTH PGPASSWORD MYSQL_PWD AWS_SECRET_ACCESS_KEY SECRET_KEY_BASE LICENSE_KEY KEY TOKEN_2
  --admin-password --requirepass x-api-key apiKey authorization secret_id`.split(/\s+/),
)('%s names a secret', (name) => {
  expect(isSecret(name, 'made-up')).toBe(true);
});

test.each(
  `PWD OLDPWD KEYBOARD SSH_AUTH_SOCK GIT_AUTHOR_NAME GOPRIVATE TOKENIZERS_PARALLELISM BYPASS PASSWORD_FILE TOKEN_TTL
  --keys --key --enable-auth key prev_key idempotency-key`.split(/\s+/),
)('%s names no secret', (name) => {
  expect(isSecret(name, 'made-up')).toBe(false);
});

test.each(['1', 'true', '', '/run/secrets/token', './Keys/node.pem', '$TOKEN', '{token}'])(
  'the value %p is no secret',
  (value) => {
    expect(isSecret('TOKEN', value)).toBe(false);
  },
);

test.each([
  'DB_PASS=VALUE next=1',
  'password="VALUE" next=1',
  'password = "VALUE"',
  "{'KV_TOKEN': 'VALUE', 'n': 1}",
  "['--password', 'VALUE', '-v']",
  String.raw`"{\"password\":\"VALUE\"}"`,
  '{"key":"password=VALUE"}',
  'postgres://me:VALUE@db/x',
  'etcdctl --user root:VALUE put',
])('a value that the lab has never seen is masked in %s', (text) => {
  expect(redact(text.replace('VALUE', 'n1'))).toBe(text.replace('VALUE', '***'));
});

test.each(['{"a":"password=","b":"c"}', '--auth --verbose', 'Basic agreement failed', 'key=x "token":5'])(
  '%s stays as it is',
  (text) => {
    expect(redact(text)).toBe(text);
  },
);

test('a known secret is masked however it is escaped', () => {
  const secret = `made up "é" <&> it's 😀\\1`;
  rememberVariables({ A_TOKEN: secret });
  const json = (text: string): string => JSON.stringify(text).slice(1, -1);
  const ascii = json(secret).replaceAll(
    /[^ -~]|[<>&]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const forms = [
    ...[
      secret,
      json(secret),
      json(json(secret)),
      ascii,
      markup`${secret}`.text,
      shellWord(secret).slice(1, -1),
    ],
    ...[encodeURIComponent(secret), new URLSearchParams({ '': secret }).toString().slice(1)],
    Buffer.from(secret).toString('latin1'),
  ];
  expect(forms.map((form) => redact(`(${form})`))).toEqual(forms.map(() => '(***)'));
});

test('secrets are learned from URLs, arguments, settings and each line of a key', () => {
  rememberVariables({ DATABASE_URL: 'postgres://me:made%2Fup-url@db', TLS_KEY: 'made-up-one\nmade-up-two' });
  rememberArguments(['node', '--token', 'made up, flag', '--user', 'root:made-up-login']);
  rememberSettings('port 7000\nrequirepass made-up-file\n');
  expect(redact('made/up-url made-up-two made up, flag made-up-login made-up-file 7000')).toBe(
    '*** *** *** *** *** 7000',
  );
});

test.each(['n1', '12345678', 'Traceback', 'goroutine', ...traceKinds])(
  'the password %s is masked only beside its name',
  (value) => {
    rememberVariables({ PASSWORD: value });
    expect(redact(`password: ${value} {"raft":"${value}"}`)).toBe(`password: *** {"raft":"${value}"}`);
  },
);

test("a document loses only what cannot be the lab's own text, or a path", () => {
  rememberVariables({ A_TOKEN: 'linearizable', B_TOKEN: 'made-up-0123456789' });
  rememberSecret('chosen-by-a-node-123', 'seen');
  const kept = '"linearizable" chosen-by-a-node-123 /home/made-up-0123456789 made-up-0123456789/store';
  expect(redactDocument(`${kept} "made-up-0123456789"`)).toBe(`${kept} "***"`);
});

test("the user's secrets outlast those of many clusters", () => {
  rememberSecret('made-up-lasting');
  for (let n = 0; n < 2_000; n += 1) rememberSecret(`made-up-login-${n}`, 'seen');
  expect(redact('made-up-lasting made-up-login-1999')).toBe('*** ***');
});

test('a command keeps its program and its settings', () => {
  rememberVariables({ PGPASSWORD: 'postgres' });
  expect(
    redactArguments(['postgres', '--keys', '5', '--password', 'a b', '--token=c,d', '--auth', '-v']),
  ).toEqual(['postgres', '--keys', '5', '--password', '***', '--token=***', '--auth', '-v']);
});

test.each([1, 7, 50_001])(
  'a stream is masked in chunks of %i characters, also within a very long line',
  (size) => {
    rememberSecret('made-up-split');
    const text = `a made-up-split\n${'made-up-split '.repeat(size === 1 ? 1 : 20_000)}`;
    const redactor = new LineRedactor();
    let passed = '';
    for (let at = 0; at < text.length; at += size) passed += redactor.push(text.slice(at, at + size));
    expect(passed + redactor.flush()).toBe(text.replaceAll('made-up-split', '***'));
  },
);
