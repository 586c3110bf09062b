/** The browser's local storage, which may be disabled or full. */

export const keyPrefix = 'raft-lab:tutorial:';

export class BrowserStorage {
  /** The keys whose last value was not stored. */
  readonly #refused = new Set<string>();

  constructor() {
    // Tells the student before there is work to lose.
    this.set('version', 1);
  }

  get hasRefused(): boolean {
    return this.#refused.size > 0;
  }

  /** Returns undefined if the value is missing, unreadable or damaged. */
  get<Value>(key: string, isValid: (value: unknown) => value is Value): Value | undefined {
    try {
      const value: unknown = JSON.parse(localStorage.getItem(keyPrefix + key) ?? 'null');
      return isValid(value) ? value : undefined;
    } catch {
      return undefined;
    }
  }

  /** Returns whether the value was stored. */
  set(key: string, value: unknown): boolean {
    try {
      localStorage.setItem(keyPrefix + key, JSON.stringify(value));
      for (const stored of [key, 'version']) this.#refused.delete(stored);
      return true;
    } catch {
      this.#refused.add(key);
      return false;
    }
  }
}

export const isString = (value: unknown): value is string => typeof value === 'string';
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
