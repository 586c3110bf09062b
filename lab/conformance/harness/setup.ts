/** What a test case does on purpose: its faults, probes, snapshots and commands. They belong to every proof. */
import type { AppendEntries } from '../../formats/history/rpc.ts';
import { isChange } from './citations.ts';
import { isInput, type Line } from './transcript-line.ts';

/** How many different lines of each kind a proof shows. The latest count. */
const linesMax = {
  fault: Infinity,
  probe: 1,
  /** One for each peer. */
  delayedResponse: Infinity,
  overwrite: 1,
  /** Enough for a snapshot in two chunks, and one chunk of another. */
  snapshotChunk: 3,
  /** Enough for a joint configuration with the ones before and after it, and for the requests that lead to them. */
  command: 3,
  configuration: 3,
  configurationCommit: 1,
};

interface SetupLine {
  readonly kind: keyof typeof linesMax;
  readonly line: Line;
  /** A later line with the same kind and key replaces this one. */
  readonly key: string;
}

export class Setup {
  readonly #lines: SetupLine[] = [];
  /** The positions of the configuration entries so far. */
  readonly #configurations = new Set<string>();
  /** The index of the last of them, until a leader announces its commit. */
  #uncommittedIndex = Infinity;

  /** @param isProbe whether the test case tries to provoke a violation with this message */
  add(line: Line, isProbe: boolean): void {
    const { entry, call, operation, overwrites } = line;
    // The elections of the fake peers show in the terms of their messages.
    if (entry.kind === 'event' && entry.topic !== 'election') this.#add('fault', line);
    if (entry.kind === 'answer') {
      if (isProbe) this.#add('delayedResponse', line, entry.from);
      return;
    }
    if (isProbe) this.#add('probe', line);
    if (overwrites !== undefined) this.#add('overwrite', line);
    if (operation !== undefined && 'method' in operation && isChange(operation)) this.#add('command', line);
    if (call?.type === 'InstallSnapshot' && isInput(line)) this.#add('snapshotChunk', line);
    if (call?.type === 'AppendEntries') this.#addConfigurations(line, call);
  }

  /** Returns the setup of a proof that can show only the lines for which `isShown` holds. */
  linesAmong(isShown: (line: Line) => boolean): Line[] {
    const shown = this.#lines.filter(({ line }) => isShown(line));
    const selected = [...Map.groupBy(shown, ({ kind }) => kind)].flatMap(([kind, lines]) => {
      const latest = new Map(lines.map(({ key, line }) => [key, line]));
      return [...latest.values()].toSorted((a, b) => a.position - b.position).slice(-linesMax[kind]);
    });
    return selected.flatMap((line) => (line.overwrites === undefined ? line : [line.overwrites, line]));
  }

  /** Adds each configuration as the node first sent or last received it. */
  #addConfigurations(line: Line, { prevLogIndex, entries, leaderCommit }: AppendEntries): void {
    for (const [offset, { term, configuration }] of entries.entries()) {
      if (configuration === undefined) continue;
      const index = prevLogIndex + 1 + offset;
      const position = `${index} ${term}`;
      if (this.#configurations.has(position) && !isInput(line)) continue;
      this.#configurations.add(position);
      this.#add('configuration', line, position);
      this.#uncommittedIndex = index;
    }
    if (leaderCommit < this.#uncommittedIndex) return;
    this.#add('configurationCommit', line);
    this.#uncommittedIndex = Infinity;
  }

  #add(kind: SetupLine['kind'], line: Line, key = line.entry.says): void {
    this.#lines.push({ kind, line, key });
  }
}
