/**
 * Reads Porcupine's own test histories from Go's module cache: a key-value store with 1, 10 and 50 clients,
 * and a hundred Jepsen runs against etcd, some of which are not linearizable.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { catalogue } from '../../checker/formats/catalogue.ts';
import { EventReader, type Format, type ReadEvent } from '../../checker/formats/event-reader.ts';
import { Pairing } from '../../checker/formats/event.ts';
import { run } from '../support/session.ts';
import type { Cell } from './cells.ts';
import { markOf } from './objects.ts';

/**
 * Returns one benchmark cell for each of Porcupine's test histories. The files are in Go's module cache only
 * after `bench/peers/porcupine` has been built.
 */
export function porcupineCells(): readonly Cell[] {
  const list = ['list', '-C', 'bench/peers/porcupine', '-m', '-f', '{{.Dir}}'];
  const data = join(run('go', [...list, 'github.com/anishathalye/porcupine']).trim(), 'test_data');
  const filesIn = (folder: string) => readdirSync(join(data, folder)).map((file) => join(data, folder, file));
  return [
    ...filesIn('kv').map((file): Cell => ({
      object: 'text',
      clients: Number(/\d+/.exec(parse(file).name)?.[0]),
      detail: parse(file).name,
      isRecorded: true,
      history: () => read(file, 'edn', 'kv-empty', withNumberedMarks()),
    })),
    ...filesIn('jepsen').map((file): Cell => ({
      object: 'register',
      clients: 5,
      detail: parse(file).name,
      isRecorded: true,
      history: () => read(file, 'txt', 'cas-register', asRegisterEvent),
    })),
  ];
}

/** Reads a file like the `check` command does, but translates each event first. */
function read(file: string, format: Format, model: string, translate: (event: ReadEvent) => ReadEvent) {
  const translator = catalogue[model]?.();
  if (translator === undefined) throw new RangeError(`There is no model ${model}.`);
  const pairing = new Pairing(translator);
  const reader = new EventReader({ format }, (event) => pairing.add(translate(event)));
  reader.add(readFileSync(file, 'utf8'));
  reader.end();
  return pairing.operations;
}

/**
 * Returns a function that rewrites each appended token `x 3 17 y` to a token with a single number, such as `x
 * 5 y`. The benchmark's Porcupine adapter reads only that form.
 */
function withNumberedMarks(): (event: ReadEvent) => ReadEvent {
  const numbers = new Map<string, number>();
  const numbered = (mark: string) => {
    if (!numbers.has(mark)) numbers.set(mark, numbers.size);
    return markOf(numbers.get(mark) ?? 0);
  };
  return (event) =>
    typeof event.value === 'string'
      ? { ...event, value: event.value.replaceAll(/x \d+ \d+ y/g, numbered) }
      : event;
}

/**
 * Adapts an event of Porcupine's Jepsen logs to the benchmark's register model. In those logs, `fail` on a
 * compare-and-set means that the comparison did not match, so the event becomes `ok` with "not swapped". All
 * values are increased by 1, because the benchmark uses 0 for an unwritten register.
 */
function asRegisterEvent(event: ReadEvent): ReadEvent {
  if (event.type === 'fail' && event.f === 'cas') return { ...event, type: 'ok', value: false };
  const fromOne = (value: unknown) => (typeof value === 'number' ? value + 1 : 0);
  return { ...event, value: Array.isArray(event.value) ? event.value.map(fromOne) : fromOne(event.value) };
}
