import { relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/** How long a test file's sockets, processes and timers may take to close after its last test. */
const closeWithinMs = 3_000;
const pollIntervalMs = 20;

// Node opens the standard streams on first use, which would look like a leak of the file that uses them.
void [process.stdin, process.stdout, process.stderr];

/**
 * Jest's Node environment with an ordinary global object. Jest's default is a contextified object, which
 * intercepts every lookup of a global such as `Math` or `Map` and makes CPU-bound tests two to three times
 * slower.
 *
 * It also names a test file that leaves something open. Jest would only say that some worker failed to exit.
 */
export default class FastEnvironment extends TestEnvironment {
  #file;
  #openBefore = process.getActiveResourcesInfo();

  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    this.#file = relative('.', context.testPath);
  }

  async teardown() {
    await super.teardown();
    for (let ms = 0; ms < closeWithinMs && this.#leaks().length > 0; ms += pollIntervalMs)
      await sleep(pollIntervalMs);
    const leaks = this.#leaks();
    if (leaks.length > 0) process.stderr.write(`LEAKED: ${this.#file}: ${leaks.join(', ')}\n`);
  }

  #leaks() {
    const open = process.getActiveResourcesInfo();
    for (const kind of this.#openBefore) if (open.includes(kind)) open.splice(open.indexOf(kind), 1);
    return open;
  }
}
