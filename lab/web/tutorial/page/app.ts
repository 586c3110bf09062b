/** The state of the page, and everything that changes it. */
import { isLanguage, languages, type Language } from '../../runtime/languages.ts';
import { openPlayground } from '../../playground/page/open-playground.ts';
import type { Content, Section, StepInfo } from '../content.ts';
import type { Code, Explanation, PageFailure, Locale, StageLine } from '../protocol.ts';
import { Checker, type CheckerEvent } from './checker.ts';
import { Editor } from './editor.ts';
import { readUpload } from './files.ts';
import { startWorker } from './start-worker.ts';
import { isString, Store } from './store.ts';
import { textsIn, type Texts } from './texts.ts';
import { Work, type Reason, type Version } from './work.ts';

export interface Result extends Explanation {
  /** The names of the stages that this check passed. */
  readonly passed: readonly string[];
}

export type Notice = 'reset' | 'load' | 'restore' | 'followed' | 'conflict' | 'unreadable';

/** The pause in typing after which a check starts. */
const typingPauseMs = 300;

export class App {
  readonly content: Content;
  readonly store = new Store();
  readonly editor: Editor;
  work: Work;
  locale: Locale;
  /** `edited`: the result is about an earlier text. `stopped`: a failure is shown, and the earlier steps still run. */
  status: 'edited' | 'loading' | 'running' | 'stopped' | 'done' = 'edited';
  stages: readonly StageLine[] = [];
  result: Result | undefined;
  /** The page of the step-by-step view, while that is open. */
  viewer: string | undefined;
  notice: Notice | undefined;
  showsGuide = false;
  checksWhileTyping: boolean;
  readonly #draw: () => void;
  readonly #checker: Checker;
  readonly #works = new Map<Language, Work>();
  #sectionId = '';
  /** The stages of the latest check that have ended. */
  #ended: readonly StageLine[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the student requested the running check. */
  #wasRequested = false;

  constructor(content: Content, draw: () => void) {
    this.content = content;
    this.#draw = draw;
    this.editor = new Editor(content.urls.typeWorker, (source) => this.#edited(source));
    this.#checker = new Checker(content.urls.checkWorker, (event) => this.#onCheck(event));
    this.locale = (this.store.get('locale', isString) ?? navigator.language).startsWith('zh') ? 'zh' : 'en';
    this.checksWhileTyping = this.store.get('checks', isString) !== 'on-request';
    this.work = this.#workIn(this.store.get('language', isLanguage) ?? 'typescript');
    this.editor.open(this.work.language, this.work.source);
  }

  get texts(): Texts {
    return textsIn[this.locale];
  }

  get sections(): readonly Section[] {
    return this.content.sections[this.locale];
  }

  get section(): Section {
    const section = this.sections.find(({ id }) => id === this.#sectionId) ?? this.sections[0];
    if (section === undefined) throw new Error('the page has no chapters');
    return section;
  }

  get passed(): readonly StepInfo[] {
    return this.content.steps.filter(({ id }) => this.work.outcomes[id] === 'passed');
  }

  /** The last step up to which all have passed. */
  get passedStep(): string | undefined {
    return this.passed.findLast((step, at) => step === this.content.steps[at])?.id;
  }

  get code(): Code {
    const { language, source } = this.work;
    return { language, source, pyodideUrl: new URL('pyodide/', location.href).href };
  }

  /** Whether the result is about the editor's text. */
  get isResultCurrent(): boolean {
    return this.status === 'stopped' || this.status === 'done';
  }

  /** The first step that has not passed. */
  get currentStep(): StepInfo | undefined {
    return this.content.steps.find(({ id }) => this.work.outcomes[id] !== 'passed');
  }

  /** Whether the failure is of a step that the student has not got to in the chapters, and so is no bad news. */
  isAhead({ step }: PageFailure): boolean {
    const at = this.sections.findIndex(({ id }) => id === step);
    const isNew = step === this.content.steps[this.passed.length]?.id && step === this.currentStep?.id;
    return isNew && (at > this.sections.indexOf(this.section) || this.work.source === this.work.starter);
  }

  get hasUnstoredWork(): boolean {
    return (
      this.store.hasRefused && [...this.#works.values()].some(({ source, starter }) => source !== starter)
    );
  }

  /** Shows a section of the chapters. Without a known id, that is where the student has got to. */
  read(id: string): void {
    const isNew = this.work.source === this.work.starter;
    const fallback = isNew ? '' : (this.currentStep ?? this.passed.at(-1))?.id;
    this.#sectionId = this.sections.some((section) => section.id === id) ? id : (fallback ?? '');
    this.update({ showsGuide: false, viewer: undefined });
  }

  update(change: Partial<Pick<App, 'showsGuide' | 'viewer' | 'notice'>>): void {
    Object.assign(this, change);
    this.#draw();
  }

  check(wasRequested = false): void {
    const failure = this.result?.failure;
    if (wasRequested && this.isResultCurrent && failure?.viewer !== undefined && !this.isAhead(failure)) {
      this.openViewer(failure);
      return;
    }
    clearTimeout(this.#timer);
    this.#wasRequested = wasRequested;
    [this.status, this.#ended] = ['running', []];
    this.#checker.run({ code: this.code, outcomes: this.work.outcomes, locale: this.locale });
    this.#draw();
  }

  openViewer({ viewer, line }: PageFailure): void {
    this.update({ viewer });
    if (line !== undefined) this.editor.scrollTo(line.number);
  }

  setLocale(locale: Locale): void {
    this.locale = locale;
    this.store.set('locale', locale);
    this.check();
  }

  setLanguage(language: Language): void {
    this.work = this.#workIn(language);
    this.work.follow();
    this.store.set('language', language);
    this.editor.open(language, this.work.source);
    this.#startOver(undefined);
  }

  setChecksWhileTyping(isOn: boolean): void {
    this.checksWhileTyping = isOn;
    this.store.set('checks', isOn ? 'while-typing' : 'on-request');
    if (isOn && this.status === 'edited') this.check();
  }

  reset(): void {
    this.#replace(this.work.starter, 'reset');
  }

  restore({ source, outcomes }: Version): void {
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
      passedStep: this.passedStep,
      language: this.locale,
      showLine: (line) => this.editor.goTo(line),
    });
  }

  #workIn(language: Language): Work {
    const starter = this.content.starters[language].files.find(
      ({ path }) => path === languages[language].file,
    );
    const work = this.#works.get(language) ?? new Work(language, starter?.text ?? '', this.store);
    this.#works.set(language, work);
    return work;
  }

  #replace(source: string, reason: Reason & Notice, outcomes?: Version['outcomes']): void {
    const isKept = ![source, this.work.starter].includes(this.work.source);
    this.work.replace(source, reason, outcomes);
    this.editor.replace(source);
    this.#startOver(isKept ? reason : undefined);
  }

  #startOver(notice: Notice | undefined): void {
    [this.result, this.viewer, this.notice] = [undefined, undefined, notice];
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
        this.stages = [...this.#ended, event.line];
        if (event.line.outcome !== 'running') this.#ended = this.stages;
        break;
      case 'progress':
        this.work.outcomes = event.outcomes;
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

  #show(status: 'stopped' | 'done', { failure, printed }: Explanation): void {
    this.stages = this.#ended;
    const passed = this.stages.filter(({ outcome }) => outcome === 'passed').map(({ name }) => name);
    [this.status, this.result] = [status, { failure, printed, passed }];
    this.editor.mark(failure?.line);
    // After a step has passed, the student needs the next section, and not the viewer in its place.
    if (failure === undefined || this.isAhead(failure)) this.viewer = undefined;
    else if (this.viewer !== undefined || this.#wasRequested) this.viewer = failure.viewer ?? this.viewer;
    if (this.#wasRequested && failure?.line !== undefined) this.editor.scrollTo(failure.line.number);
    // The end of the earlier steps must not reopen a viewer that the student has closed.
    this.#wasRequested = false;
  }
}
