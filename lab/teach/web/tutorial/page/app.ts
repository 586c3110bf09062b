/** The state of the page, and everything that changes it. */
import { waiverKey } from '../../../tutorial/waivers.ts';
import { isLanguage, languages, type ProgrammingLanguage } from '../../runtime/languages.ts';
import { openPlayground } from '../../playground/page/open-playground.ts';
import type { TutorialContent, Section, Solution } from '../content.ts';
import type { StudentCode, FailureDetails, PageFailure, Locale, Outcomes, StageLine } from '../protocol.ts';
import { solvedSources } from '../solved-sources.ts';
import { Checker, type CheckerEvent } from './checker.ts';
import { Editor } from './editor.ts';
import { readUpload } from './files.ts';
import { ReadingPlace } from './reading-place.ts';
import { startWorker } from './start-worker.ts';
import { isString, BrowserStorage } from './storage.ts';
import { TaskProgress } from './task-progress.ts';
import { textsIn, type Texts } from './texts.ts';
import { Work, type Reason, type SavedVersion } from './work.ts';

export type Notice = 'reset' | 'load' | 'restore' | 'start' | 'followed' | 'conflict' | 'unreadable';

/** The pause in typing after which a check starts. */
const typingPauseMs = 300;

export class App {
  readonly content: TutorialContent;
  readonly storage = new BrowserStorage();
  readonly editor: Editor;
  readonly reading: ReadingPlace;
  work: Work;
  locale: Locale;
  /** `edited`: the result is about an earlier text. `stopped`: a failure is shown, and the earlier steps still run. */
  status: 'edited' | 'loading' | 'running' | 'stopped' | 'done' = 'edited';
  stages: readonly StageLine[] = [];
  result: FailureDetails | undefined;
  /** The page of the step-by-step view, while that is open. */
  viewer: string | undefined;
  notice: Notice | undefined;
  /** The steps that have passed, and fail now. They run first, but stay in the progress: an edit may be half done. */
  regressed: readonly string[] = [];
  showsGuide = false;
  checksWhileTyping: boolean;
  readonly #draw: () => void;
  readonly #checker: Checker;
  readonly #works = new Map<ProgrammingLanguage, Work>();
  /** The stages of the latest check that have ended. */
  #ended: readonly StageLine[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the student requested the running check. */
  #wasRequested = false;

  constructor(content: TutorialContent, draw: () => void) {
    this.content = content;
    this.#draw = draw;
    this.editor = new Editor(content.urls.typeWorker, (source) => this.#edited(source));
    this.#checker = new Checker(content.urls.checkWorker, (event) => this.#onCheck(event));
    this.locale = (this.storage.get('locale', isString) ?? navigator.language).startsWith('zh') ? 'zh' : 'en';
    this.checksWhileTyping = this.storage.get('checks', isString) !== 'on-request';
    this.work = this.#workIn(this.storage.get('language', isLanguage) ?? 'typescript');
    this.editor.open(this.work.language, this.work.source);
    this.reading = new ReadingPlace(this);
  }

  get texts(): Texts {
    return textsIn[this.locale];
  }

  get sections(): readonly Section[] {
    return this.content.sections[this.locale];
  }

  get section(): Section {
    return this.reading.section;
  }

  get progress(): TaskProgress {
    return new TaskProgress(this.content.steps, this.work.outcomes);
  }

  get code(): StudentCode {
    const { language, source } = this.work;
    return { language, source, pyodideUrl: new URL('pyodide/', location.href).href };
  }

  /** Whether the result is about the editor's text. */
  get isResultCurrent(): boolean {
    return this.status === 'stopped' || this.status === 'done';
  }

  get solutions(): readonly Solution[] {
    return this.content.starters[this.work.language].solutions;
  }

  get hasUnstoredWork(): boolean {
    return (
      this.storage.hasRefused && [...this.#works.values()].some(({ source, starter }) => source !== starter)
    );
  }

  read(id: string): void {
    this.reading.open(id);
    this.update({ showsGuide: false, viewer: undefined });
  }

  update(change: Partial<Pick<App, 'showsGuide' | 'viewer' | 'notice'>>): void {
    Object.assign(this, change);
    this.#draw();
  }

  check(wasRequested = false): void {
    const failure = this.result?.failure;
    if (
      wasRequested &&
      this.isResultCurrent &&
      failure?.viewer !== undefined &&
      !this.reading.isAhead(failure)
    ) {
      this.openViewer(failure);
      return;
    }
    clearTimeout(this.#timer);
    this.#wasRequested = wasRequested;
    [this.status, this.#ended] = ['running', []];
    this.#checker.run({
      code: this.code,
      outcomes: without(this.work.outcomes, this.regressed),
      locale: this.locale,
    });
    this.#draw();
  }

  openViewer({ viewer, line }: PageFailure): void {
    this.update({ viewer });
    if (line !== undefined) this.editor.scrollTo(line.number);
  }

  setLocale(locale: Locale): void {
    this.locale = locale;
    this.storage.set('locale', locale);
    this.check();
  }

  setLanguage(language: ProgrammingLanguage): void {
    this.work = this.#workIn(language);
    this.work.follow();
    this.storage.set('language', language);
    this.editor.open(language, this.work.source);
    this.#startOver(undefined);
  }

  setChecksWhileTyping(isOn: boolean): void {
    this.checksWhileTyping = isOn;
    this.storage.set('checks', isOn ? 'while-typing' : 'on-request');
    if (isOn && this.status === 'edited') this.check();
  }

  reset(): void {
    this.#replace(this.work.starter, 'reset');
  }

  /** Loads the solution of everything before a step or a substep. */
  startFrom(id: string): void {
    const { steps } = this.content;
    const step = this.progress.stepOf(id);
    const first = id === step?.id ? (step.substeps[0] ?? id) : id;
    const source = this.work.given[this.solutions.findIndex((solution) => solution.id === first)];
    if (step === undefined || source === undefined) return;
    const earlier = steps.slice(0, steps.indexOf(step));
    this.#replace(source, 'start', Object.fromEntries(earlier.map((each) => [each.id, 'passed'])));
  }

  setWaived(name: string, isWaived: boolean): void {
    const [{ outcomes }, key] = [this.work, waiverKey(name)];
    this.work.outcomes = isWaived ? { ...outcomes, [key]: 'skipped' } : without(outcomes, [key]);
    this.check();
  }

  restore({ source, outcomes }: SavedVersion): void {
    this.#replace(source, 'restore', outcomes);
  }

  async load(file: File): Promise<void> {
    const upload = await readUpload(file);
    if (upload === undefined) {
      this.update({ notice: 'unreadable' });
      return;
    }
    if (upload.language !== this.work.language) this.setLanguage(upload.language);
    this.#replace(upload.source, 'load');
  }

  /** Takes over what another tab has stored. That tab also checks it. */
  follow(): void {
    if (this.work.follow()) {
      this.editor.replace(this.work.source);
      this.#cancel();
      this.notice = 'followed';
    }
    this.#draw();
  }

  openPlayground(): void {
    openPlayground(this.content.urls.playground, {
      code: this.code,
      startWorker: () => startWorker(this.content.urls.playgroundWorker),
      passedStep: this.progress.passed.findLast((step, at) => step === this.content.steps[at])?.id,
      language: this.locale,
      showLine: (line) => this.editor.goTo(line),
    });
  }

  #workIn(language: ProgrammingLanguage): Work {
    const { files, solutions } = this.content.starters[language];
    const starter = files.find(({ path }) => path === languages[language].file)?.text ?? '';
    const work =
      this.#works.get(language) ?? new Work(language, solvedSources(starter, solutions), this.storage);
    this.#works.set(language, work);
    return work;
  }

  #replace(source: string, reason: Reason & Notice, outcomes?: SavedVersion['outcomes']): void {
    const before = this.work.source;
    this.work.replace(source, reason, outcomes);
    this.editor.replace(source);
    const isKept = before !== source && this.work.versions.some((version) => version.source === before);
    this.#startOver(isKept ? reason : undefined);
  }

  #startOver(notice: Notice | undefined): void {
    [this.result, this.viewer, this.notice] = [undefined, undefined, notice];
    this.regressed = [];
    this.reading.startOver();
    this.check();
  }

  #edited(source: string): void {
    if (!this.work.edit(source)) this.notice = 'conflict';
    this.#cancel();
    if (this.checksWhileTyping) this.#timer = setTimeout(() => this.check(), typingPauseMs);
    this.#draw();
  }

  #cancel(): void {
    clearTimeout(this.#timer);
    this.#checker.run(undefined);
    this.status = 'edited';
    this.stages = this.#ended;
  }

  #onCheck(event: CheckerEvent): void {
    const stopped = (
      verdict: PageFailure['verdict'],
      headline: string,
      rows: PageFailure['rows'] = [],
    ): void => this.#show('done', { failure: { verdict, headline, rows }, printed: '' });
    switch (event.kind) {
      case 'loading':
      case 'loaded':
        this.status = event.kind === 'loading' ? 'loading' : 'running';
        break;
      case 'stage':
        this.#onStage(event.line);
        break;
      case 'progress':
        this.work.outcomes = { ...this.work.outcomes, ...event.outcomes };
        this.regressed = this.progress.passed.map(({ id }) => id).filter((id) => !(id in event.outcomes));
        break;
      case 'stopped':
      case 'done':
        this.#show(event.kind, event);
        break;
      case 'no-python':
        stopped('error', this.texts.noPython, [
          ['fix', this.texts.getPython(this.content.pyodideVersion)],
          ['details', event.reason],
        ]);
        break;
      case 'blocked':
        stopped('undecided', this.texts.blocked);
        break;
      case 'broken':
        stopped('error', this.texts.broken);
    }
    this.#draw();
  }

  #onStage(line: StageLine): void {
    const [kind, id = ''] = line.name.split(' ');
    this.stages = [...this.#ended, line];
    if (line.outcome !== 'running') this.#ended = this.stages;
    if (kind !== 'substep') return;
    if (line.outcome === 'passed') this.work.outcomes = { ...this.work.outcomes, [id]: 'passed' };
    // The cluster works without the substep whose failure is shown.
    if (line.outcome === 'skipped') [this.status, this.result] = ['running', undefined];
  }

  #show(status: 'stopped' | 'done', { failure, printed }: FailureDetails): void {
    this.stages = this.#ended;
    [this.status, this.result] = [status, { failure, printed }];
    if (this.reading.followTask(failure)) this.update({ showsGuide: false, viewer: undefined });
    // Code that is still to be written has no faulty line.
    this.editor.mark(
      failure?.substep !== undefined && this.reading.isAhead(failure) ? undefined : failure?.line,
    );
    // After a step has passed, the student needs the next section, and not the viewer in its place.
    if (failure === undefined || this.reading.isAhead(failure)) this.viewer = undefined;
    else if (this.viewer !== undefined || this.#wasRequested) this.viewer = failure.viewer ?? this.viewer;
    if (this.#wasRequested && failure?.line !== undefined) this.editor.scrollTo(failure.line.number);
    // The end of the earlier steps must not reopen a viewer that the student has closed.
    this.#wasRequested = false;
  }
}

function without(outcomes: Outcomes, keys: readonly string[]): Outcomes {
  return Object.fromEntries(Object.entries(outcomes).filter(([key]) => !keys.includes(key)));
}
