/** Says what the workers are doing whenever grading has printed nothing for a while. */
const silenceMs = 10_000;
const listedMax = 4;

export class ClassProgress implements Disposable {
  readonly #running = new Map<string, string>();
  readonly #print: (line: string) => void;
  readonly #timer: NodeJS.Timeout;
  #finished = 0;

  constructor(submissions: number, print: (line: string) => void) {
    this.#print = print;
    const beganMs = performance.now();
    this.#timer = setInterval(() => {
      const jobs = [...this.#running].slice(0, listedMax).map(([id, text]) => `${id} ${text}`);
      print(
        [
          `… ${Math.round((performance.now() - beganMs) / 1_000)} s, ${this.#finished} of ${submissions} done`,
          ...jobs,
        ].join('; '),
      );
    }, silenceMs);
  }

  readonly logLine = (line: string): void => {
    this.#timer.refresh();
    this.#print(line);
  };

  readonly onProgress = (id: string, text: string): void => void this.#running.set(id, text);

  finish(id: string): void {
    this.#running.delete(id);
    this.#finished += 1;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
