/** The section that the student is reading, which follows their task. */
import type { Section } from '../content.ts';
import type { PageFailure } from '../protocol.ts';
import { hasCode, sectionOfTask } from '../task-section.ts';
import type { TaskProgress } from './task-progress.ts';
import type { Work } from './work.ts';

/** All three change while the page is open. */
interface Student {
  readonly sections: readonly Section[];
  readonly progress: TaskProgress;
  readonly work: Work;
}

export class ReadingPlace {
  /** Set while the section is one that the page has turned to by itself. */
  arrival: { readonly from: string; readonly to: string } | undefined;
  readonly #student: Student;
  #sectionId = '';
  /** The task that the page has last followed, and the code with which the student reached it. */
  #reached: { readonly task: string | undefined; readonly source?: string };

  constructor(student: Student) {
    this.#student = student;
    this.#reached = { task: student.progress.task };
  }

  get section(): Section {
    const { sections } = this.#student;
    const section = sections.find(({ id }) => id === this.#sectionId) ?? sections[0];
    if (section === undefined) throw new Error('the page has no chapters');
    return section;
  }

  get #taskSection(): Section | undefined {
    const { sections, progress } = this.#student;
    return progress.task === undefined ? sections.at(-1) : sectionOfTask(sections, progress.task);
  }

  /** Without a known id, opens the section that the student has got to. */
  open(id: string): void {
    const { sections, work } = this.#student;
    const known = sections.find((section) => section.id === id);
    this.#sectionId = (known ?? (work.source === work.starter ? undefined : this.#taskSection))?.id ?? '';
    if (this.#sectionId !== this.arrival?.to) this.arrival = undefined;
  }

  startOver(): void {
    this.arrival = undefined;
    this.#reached = { task: this.#student.progress.task };
  }

  /** Whether the failure is of a task that the student has not begun, and so is no bad news. */
  isAhead({ step, substep, hasCrashed }: PageFailure): boolean {
    const { sections, progress, work } = this.#student;
    const task = substep ?? step;
    if (task === undefined || hasCrashed === true || progress.hasPassed(task)) return false;
    const at = sections.findIndex(({ id }) => id === task);
    const isUnread = at > sections.indexOf(this.section) && this.section.id !== step;
    const isUntouched = work.source === this.#reached.source && hasCode(sections, at);
    return isUnread || isUntouched || work.source === work.starter;
  }

  /** Opens the text of a new task, once, and returns whether it did. A student who reads further ahead stays there. */
  followTask(failure: PageFailure | undefined): boolean {
    const { sections, progress, work } = this.#student;
    const { task } = progress;
    const [section, target] = [this.section, this.#taskSection];
    const isBroken =
      failure !== undefined && (failure.hasCrashed === true || (failure.substep ?? failure.step) !== task);
    if (task === this.#reached.task || target === undefined || isBroken) return false;
    const isBehind = sections.indexOf(section) < sections.indexOf(target) || progress.hasPassed(section.id);
    this.#reached = { task, ...(isBehind && { source: work.source }) };
    if (!isBehind) return false;
    this.arrival = { from: section.id, to: target.id };
    history.replaceState(null, '', `#${section.id}`);
    history.pushState(null, '', `#${target.id}`);
    this.open(target.id);
    return true;
  }
}
