/** What the build puts into the page, as JSON. */
import type { ProgrammingLanguage } from '../runtime/languages.ts';
import type { Locale } from './protocol.ts';

/** A lab's introduction (`lab-1`), one of its steps (`1.2`), a substep of a step (`1.1a`), or its ending (`lab-1-end`). */
export interface Section {
  readonly id: string;
  readonly lab: number;
  readonly kind: 'introduction' | 'step' | 'substep' | 'ending';
  readonly title: string;
  readonly html: string;
  /** The piece of `html` that says what happens once its code is written. */
  readonly outcome: string;
}

export interface StepInfo {
  readonly id: string;
  readonly lab: number;
  readonly endsLab: boolean;
  readonly substeps: readonly string[];
  readonly cases: readonly string[];
  /** The test cases that need a real disk. */
  readonly crashPoints: readonly string[];
}

export interface BundledFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
}

export interface Solution {
  readonly id: string;
  /** The difference from the solution before it, or from the starter. */
  readonly patch: string;
}

export interface BundledStarter {
  /** What `raft-lab new` writes. */
  readonly files: readonly BundledFile[];
  /** The README as HTML. */
  readonly guide: string;
  /** In order, for each substep and each step without substeps. Empty if the site has no solutions. */
  readonly solutions: readonly Solution[];
}

export interface TutorialContent {
  readonly sections: Readonly<Record<Locale, readonly Section[]>>;
  readonly steps: readonly StepInfo[];
  readonly starters: Readonly<Record<ProgrammingLanguage, BundledStarter>>;
  readonly pyodideVersion: string;
  /** All are relative to the page. */
  readonly urls: {
    readonly checkWorker: string;
    readonly playgroundWorker: string;
    readonly typeWorker: string;
    readonly playground: string;
    readonly help: Readonly<Record<Locale, string>>;
  };
}
