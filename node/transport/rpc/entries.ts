/** The JSON encoding of entries, commands and configurations in `docs/reference/rpc.md`. */
import type { Configuration } from '../../core/configuration.ts';
import type { Entry, Position } from '../../core/entry.ts';
import type { Command, Operation } from '../../registers/command.ts';
import { decodeCommand, encodeCommand } from '../../registers/command.ts';
import { Fields, MalformedLine } from './fields.ts';
import type { RpcConfiguration, RpcEntry } from './lines.ts';

export function writeEntry({ term, payload }: Entry): RpcEntry {
  switch (payload.kind) {
    case 'no-op':
      return { term, command: null };
    case 'command':
      return { term, command: decodeCommand(payload.command) };
    case 'configuration':
      return { term, configuration: writeConfiguration(payload.configuration) };
  }
}

/** Reads the entries after `previous`. Their terms must not decrease or exceed the leader's term. */
export function readEntries(fields: Fields, previous: Position, leaderTerm: number): readonly Entry[] {
  let { index, term } = previous;
  return fields.list('entries', (value) => {
    const entry = new Fields(value);
    const entryTerm = entry.count('term');
    if (entryTerm < term || entryTerm > leaderTerm) {
      throw new MalformedLine(
        `expected the term of an entry from ${term} to ${leaderTerm}, saw ${entryTerm}`,
      );
    }
    index += 1;
    term = entryTerm;
    return { index, term, payload: readPayload(entry) };
  });
}

function readPayload(entry: Fields): Entry['payload'] {
  if (entry.has('configuration')) {
    return { kind: 'configuration', configuration: readConfiguration(entry.object('configuration')) };
  }
  return entry.has('command')
    ? { kind: 'command', command: readCommand(entry.object('command')) }
    : { kind: 'no-op' };
}

/** Converts a JSON command to its binary encoding, which is identical on every node. */
export function readCommand(fields: Fields): Uint8Array {
  const session = fields.has('session') ? fields.object('session') : null;
  const command: Command = {
    incarnation: fields.count('incarnation'),
    request: fields.count('request'),
    session: session && {
      client: session.text('client'),
      number: session.count('number', Number.MAX_SAFE_INTEGER),
    },
    operation: readOperation(fields.object('operation')),
  };
  return encodeCommand(command);
}

function readOperation(fields: Fields): Operation {
  const kind = fields.text('kind');
  const key = fields.text('key');
  switch (kind) {
    case 'write':
      return { kind, key, value: fields.text('value') };
    case 'cas':
      return { kind, key, from: fields.has('from') ? fields.text('from') : null, to: fields.text('to') };
    default:
      throw new MalformedLine(`expected the kind of an operation, saw ${kind.slice(0, 40)}`);
  }
}

export function writeConfiguration(configuration: Configuration): RpcConfiguration {
  const { voters, outgoing, learners, learnersNext, removed } = configuration;
  return {
    voters,
    learners,
    joint: outgoing.length > 0 ? { outgoing } : null,
    ...(learnersNext.length > 0 && { learnersNext }),
    ...(removed.length > 0 && { removed }),
  };
}

export function readConfiguration(fields: Fields): Configuration {
  const names = (from: Fields, name: string): readonly string[] =>
    from.list(name, (value) => {
      if (typeof value === 'string') return value;
      throw new MalformedLine(`expected the names of nodes in ${name}`);
    });
  const own = (name: string): readonly string[] => (fields.has(name) ? names(fields, name) : []);
  return {
    index: fields.has('index') ? fields.count('index') : 0,
    voters: names(fields, 'voters'),
    outgoing: fields.has('joint') ? names(fields.object('joint'), 'outgoing') : [],
    learners: names(fields, 'learners'),
    learnersNext: own('learnersNext'),
    removed: own('removed'),
  };
}
