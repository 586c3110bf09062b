/** `/registers`: reads, writes and compare-and-set. */
import type { SessionKey } from '../registers/command.ts';
import type { OperationResult } from '../registers/sessions.ts';
import type { Requests, WriteResult } from '../runtime/requests.ts';
import { json, type HttpRequest, type Route } from './exchange.ts';
import { kindOf, readJsonObject } from './json-body.ts';
import { Problem } from './problems.ts';

const maxValueBytes = 65_536;

export type RegisterServices = Pick<Requests, 'read' | 'write'>;

export function registerRoute(requests: RegisterServices): Route {
  return {
    GET: async (_request, encoded) => {
      const result = await requests.read(keyOf(encoded));
      if (result.kind === 'refused') throw noLeader();
      return json({ value: result.value });
    },
    PUT: async (request, encoded) => {
      const key = keyOf(encoded);
      const session = sessionOf(request);
      const body = readJsonObject(request, ['value']);
      const value = valueOf(body.value, 'value');
      resultOf(await requests.write({ kind: 'write', key, value }, session));
      return json({});
    },
  };
}

export function compareAndSetRoute(requests: RegisterServices): Route {
  return {
    POST: async (request, encoded) => {
      const key = keyOf(encoded);
      const session = sessionOf(request);
      const body = readJsonObject(request, ['from', 'to']);
      const from = body.from === null ? null : valueOf(body.from, 'from');
      const to = valueOf(body.to, 'to');
      const result = resultOf(await requests.write({ kind: 'cas', key, from, to }, session));
      return json(
        result.kind === 'not-swapped' ? { swapped: false, value: result.value } : { swapped: true },
      );
    },
  };
}

function keyOf(encoded: string): string {
  const key = encoded.includes('%') ? decode(encoded) : encoded;
  if (!/^[A-Za-z0-9._-]{1,256}$/.test(key) || key === '.' || key === '..') {
    throw new Problem(
      'bad-request',
      'Expected a key of 1-256 characters from A-Z a-z 0-9 . _ -, other than "." and "..".',
    );
  }
  return key;
}

function decode(encoded: string): string {
  try {
    return decodeURIComponent(encoded);
  } catch {
    throw new Problem('bad-request', 'The path contains invalid percent-encoding.');
  }
}

function valueOf(value: unknown, field: string): string {
  if (typeof value !== 'string') {
    throw new Problem('bad-request', `Expected ${field} to be a string, saw ${kindOf(value)}.`);
  }
  // A UTF-16 code unit needs at most three UTF-8 bytes, so most values need not be encoded to check their
  // size.
  if (value.length * 3 > maxValueBytes && new TextEncoder().encode(value).length > maxValueBytes) {
    throw new Problem('too-large', `Expected ${field} to be at most ${maxValueBytes} bytes of UTF-8.`);
  }
  if (!value.isWellFormed()) {
    throw new Problem('bad-request', `Expected ${field} to be Unicode text, saw an unpaired surrogate.`);
  }
  return value;
}

function sessionOf(request: HttpRequest): SessionKey | null {
  const header = request.headers['idempotency-key'];
  if (header === undefined) return null;
  const [, client, digits] = /^([\x21-\x7e]{1,128})\/(\d{1,16})$/.exec(header) ?? [];
  const number = Number(digits);
  if (client === undefined || !Number.isSafeInteger(number)) {
    throw new Problem(
      'bad-request',
      'Expected Idempotency-Key: <client>/<n>, where n is a non-negative integer.',
    );
  }
  return { client, number };
}

function resultOf(write: WriteResult): OperationResult {
  switch (write.kind) {
    case 'done':
      return write.answer;
    case 'refused':
      throw write.reason === 'no-leader'
        ? noLeader()
        : new Problem('out-of-space', "The leader's disk is full. The write had no effect.");
    case 'maybe':
      throw new Problem(
        'maybe',
        'The outcome of the write is unknown: it may have taken effect, or may still do so.',
      );
  }
}

function noLeader(): Problem {
  return new Problem('no-leader', 'No leader was available before the request timed out. It had no effect.');
}
