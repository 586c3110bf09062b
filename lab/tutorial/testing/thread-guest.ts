/** Runs a `raft.ts` of the TypeScript starter in this thread, which is several times as fast as in child processes. */
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { GuestEnded, type Guest, type GuestProgram } from '../../sim/guest/guest.ts';
import { labRoot } from '../../support/lab-root.ts';

/** The part of the starter's class that is used here. The lab imports nothing from the examples. */
interface SimulatedNode {
  readonly plumbing: object;
  readonly random: () => number;
  start(raft: unknown): string;
  handle(event: unknown): string;
}

const nodeUrl = pathToFileURL(join(labRoot, 'examples/starters/typescript/simulation/node.ts'));
const starter = (await import(nodeUrl.href)) as { SimulatedNode: new (start: unknown) => SimulatedNode };

/** Nothing can interrupt this thread, so an event ends as stuck after this many turns of its loops. */
const turnsMax = 1_000_000;

export function threadGuest(source: string): GuestProgram {
  const script = stripTypeScriptTypes(source)
    .replace(/import (\{[^}]*\}) from '[^']*';/, 'const $1 = plumbing;')
    .replace('export class', 'class')
    .replaceAll(/while \(|for \(let [^;]*; /g, '$&turn(), ');
  const load = compileFunction(`'use strict';${script}\nreturn Raft;`, ['plumbing', 'Math', 'turn'], {
    filename: 'raft.ts',
  }) as (plumbing: object, math: object, turn: () => void) => unknown;

  function launch(): Guest {
    let node: SimulatedNode | undefined;
    let turns = 0;
    function turn(): void {
      if ((turns += 1) > turnsMax) throw new GuestEnded({ stuckMs: 0, stack: '' });
    }
    function respondTo(event: unknown): string {
      turns = 0;
      if (node !== undefined) return node.handle(event);
      node = new starter.SimulatedNode(event);
      const math = Object.create(Math, { random: { value: node.random } }) as object;
      return node.start(load(node.plumbing, math, turn));
    }
    return {
      exchange(event, print) {
        try {
          return respondTo(JSON.parse(event));
        } catch (error) {
          if (error instanceof GuestEnded) throw error;
          print(`${(error as Error).stack}\n`);
          throw new GuestEnded({ code: 1 });
        }
      },
      close: () => undefined,
    };
  }
  return { launch, sources: [{ path: 'raft.ts', text: source }] };
}
