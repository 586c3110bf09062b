/** The configurations that leaders sent in entries and snapshots. */
import type { Call, Configuration } from '../../../formats/history/rpc.ts';
import { hasSameVoters, type VoterConfig } from '../quorums.ts';

interface LoggedVoterConfig extends VoterConfig {
  /** The log index of the configuration. */
  readonly index: number;
}

interface SentConfiguration {
  readonly config: LoggedVoterConfig;
  /**
   * The earliest position among the messages at which a leader may be using this configuration. A
   * leader can use a configuration before sending it, so the position is that of the first message with the
   * previous configuration.
   */
  readonly usableFrom: number;
}

export class CapturedConfigurations {
  /** The distinct configurations, in the order in which they were first sent. */
  readonly sent: SentConfiguration[] = [];
  readonly #seen = new Set<string>();
  #lastMessageNumber = 0;

  /** @param messageNumber the position of the request among the messages */
  add(request: Call, messageNumber: number): void {
    for (const config of configsIn(request)) {
      const key = JSON.stringify(config);
      if (this.#seen.has(key)) continue;
      this.#seen.add(key);
      this.sent.push({ config, usableFrom: this.#lastMessageNumber });
      this.#lastMessageNumber = messageNumber;
    }
  }
}

/** The configurations that a node may be using. The set grows as the captured messages are replayed. */
export class UsableConfigurations {
  /** Configurations are never removed, because a node that lags may still use any earlier one. */
  readonly configs: LoggedVoterConfig[];
  readonly #indexes = new Set<number>();
  readonly #sent: readonly SentConfiguration[];
  #next = 0;

  constructor(initial: VoterConfig, { sent }: CapturedConfigurations) {
    this.configs = [{ ...initial, index: 0 }];
    this.#sent = sent;
  }

  advanceTo(messageNumber: number): void {
    for (
      let next = this.#sent[this.#next];
      next !== undefined && next.usableFrom <= messageNumber;
      next = this.#sent[this.#next]
    ) {
      this.#add(next.config);
      this.#next += 1;
    }
  }

  /** Returns whether this is the log index of a configuration that a node may be using. */
  hasIndex(index: number): boolean {
    return this.#indexes.has(index);
  }

  /**
   * Adds a configuration. If one with the same voters exists, only the one with the higher log index is kept.
   */
  #add(config: LoggedVoterConfig): void {
    const position = this.configs.findIndex((other) => hasSameVoters(other, config));
    const existing = this.configs[position];
    if (existing === undefined) this.configs.push(config);
    else if (existing.index < config.index) this.configs[position] = config;
    this.#indexes.add(config.index);
  }
}

function configsIn(request: Call): readonly LoggedVoterConfig[] {
  if (request.type === 'InstallSnapshot')
    return configAt(request.configuration?.index ?? 0, request.configuration);
  if (request.type !== 'AppendEntries') return [];
  return request.entries.flatMap(({ configuration }, offset) =>
    configAt(request.prevLogIndex + 1 + offset, configuration),
  );
}

function configAt(index: number, configuration: Configuration | undefined): readonly LoggedVoterConfig[] {
  if (configuration === undefined) return [];
  return [{ ...sortedVoters(configuration), index }];
}

export function sortedVoters({ voters, joint }: Configuration): VoterConfig {
  return { voters: voters.toSorted(), outgoing: (joint?.outgoing ?? []).toSorted() };
}
