/** A student's code and progress in one language. Text that anything but typing replaces is kept as an earlier version. */
import type { ProgrammingLanguage } from '../../runtime/languages.ts';
import type { Outcomes } from '../protocol.ts';
import { isObject, isString, type BrowserStorage } from './storage.ts';

const reasons = ['reset', 'load', 'restore', 'start', 'other-tab'] as const;
export type Reason = (typeof reasons)[number];

export interface SavedVersion {
  readonly source: string;
  readonly outcomes: Outcomes;
  /** What replaced it. */
  readonly reason: Reason;
  readonly atMs: number;
}

/** For each reason, so that switching between tabs does not push out the text before a reset. */
const versionsMax = 10;

const isOutcomes = (value: unknown): value is Outcomes =>
  isObject(value) && Object.values(value).every((each) => each === 'passed' || each === 'skipped');
const isVersion = (value: unknown): value is SavedVersion =>
  isObject(value) &&
  isString(value.source) &&
  isOutcomes(value.outcomes) &&
  reasons.some((reason) => reason === value.reason) &&
  typeof value.atMs === 'number';

export class Work {
  readonly language: ProgrammingLanguage;
  readonly starter: string;
  /** The starter and the solutions, in order. */
  readonly given: readonly string[];
  readonly #storage: BrowserStorage;
  #source: string;
  #outcomes: Outcomes;
  #versions: readonly SavedVersion[] = [];
  /** The stored text that this tab last read or wrote. Any other is from another tab. */
  #known: string | undefined;
  /** Whether the text is from this tab. */
  #isOwn = true;

  constructor(language: ProgrammingLanguage, given: readonly string[], storage: BrowserStorage) {
    this.language = language;
    this.given = given;
    this.starter = given[0] ?? '';
    this.#storage = storage;
    this.#known = this.#storedSource();
    this.#source = this.#known ?? this.starter;
    this.#outcomes = this.#storedOutcomes() ?? {};
  }

  get source(): string {
    return this.#source;
  }

  get outcomes(): Outcomes {
    return this.#outcomes;
  }

  set outcomes(outcomes: Outcomes) {
    this.#outcomes = outcomes;
    this.#storage.set(`${this.language}:outcomes`, outcomes);
  }

  /** Newest first, from all tabs. */
  get versions(): readonly SavedVersion[] {
    const stored = this.#storage.get(`${this.language}:versions`, Array.isArray)?.filter(isVersion) ?? [];
    return [...this.#versions, ...stored]
      .sort((a, b) => b.atMs - a.atMs)
      .filter(({ source }, at, all) => all.findIndex((other) => other.source === source) === at);
  }

  /** Returns false if another tab had stored a text that this one had not seen. That is now an earlier version. */
  edit(source: string): boolean {
    const stored = this.#storedSource();
    const isUnseen = stored !== undefined && stored !== this.#known && stored !== source;
    if (isUnseen) this.#keep(stored, 'other-tab');
    this.#source = source;
    this.#isOwn = true;
    this.#known = this.#storage.set(`${this.language}:source`, source) ? source : stored;
    // The progress may fit now too, and code that cannot run would not store it again.
    if (this.#storage.hasRefused) this.outcomes = this.#outcomes;
    return !isUnseen;
  }

  replace(source: string, reason: Reason, outcomes: Outcomes = {}): void {
    if (source !== this.#source) this.#keep(this.#source, reason);
    this.edit(source);
    this.outcomes = outcomes;
  }

  /** Takes over what another tab has stored. Returns whether the text has changed. */
  follow(): boolean {
    const stored = this.#storedSource();
    const hasChanged = stored !== undefined && stored !== this.#known && stored !== this.#source;
    if (hasChanged) {
      if (this.#isOwn) this.#keep(this.#source, 'other-tab');
      [this.#source, this.#isOwn] = [stored, false];
    }
    this.#known = stored;
    this.#outcomes = this.#storedOutcomes() ?? this.#outcomes;
    // The browser's data for the site was cleared.
    if (stored === undefined && this.#source !== this.starter) this.edit(this.#source);
    return hasChanged;
  }

  #keep(source: string, reason: Reason): void {
    if (source === this.starter) return;
    // Going from one solution to the next must not push out the student's own version.
    if (reason === 'start' && this.versions[0]?.reason === 'start' && this.given.includes(source)) return;
    const version = { source, outcomes: this.#outcomes, reason, atMs: Date.now() };
    const all = [version, ...this.versions.filter((other) => other.source !== source)];
    this.#versions = reasons.flatMap((kind) =>
      all.filter((each) => each.reason === kind).slice(0, versionsMax),
    );
    this.#storage.set(`${this.language}:versions`, this.#versions);
  }

  #storedSource(): string | undefined {
    return this.#storage.get(`${this.language}:source`, isString);
  }

  #storedOutcomes(): Outcomes | undefined {
    return this.#storage.get(`${this.language}:outcomes`, isOutcomes);
  }
}
