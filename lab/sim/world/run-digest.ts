import type { WorldEvent } from './world-event.ts';

// Look up `Math.imul` once. In Jest's VM context, accessing a global costs more than the multiplication.
const { imul } = Math;

/**
 * A hash of a run's events in order. In practice, two runs have the same digest only if they are identical.
 */
export class RunDigest {
  #low = 0x811c9dc5;
  #high = 0x9e3779b9;

  event(event: WorldEvent, atNs: number): void {
    if (event.kind === 'arrived') {
      this.#number(atNs);
      this.#characters(event.from);
      this.#characters(event.to);
      this.text(event.message.kind);
    } else if (event.kind === 'applied') this.text(event.hash);
  }

  /** Mixes in an integer below 2^53. */
  #number(value: number): void {
    this.#mix(value | 0);
    this.#mix(Math.floor(value / 2 ** 32) | 0);
  }

  /** Mixes in a text, and a mark for its end. */
  text(value: string): void {
    this.#characters(value);
    this.#mix(-1);
  }

  #characters(value: string): void {
    // Equivalent to calling `#mix` per character, but faster. This matters because most of the input is text.
    let low = this.#low;
    let high = this.#high;
    for (let i = 0; i < value.length; i += 1) {
      low = mixedLow(low, value.charCodeAt(i));
      high = mixedHigh(high, low);
    }
    this.#low = low;
    this.#high = high;
  }

  /** Sixteen hexadecimal digits. */
  get hash(): string {
    return [this.#high, this.#low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  #mix(word: number): void {
    this.#low = mixedLow(this.#low, word);
    this.#high = mixedHigh(this.#high, this.#low);
  }
}

function mixedLow(low: number, word: number): number {
  const mixed = imul(low ^ word, 0x01000193);
  return mixed ^ (mixed >>> 15);
}

function mixedHigh(high: number, low: number): number {
  return imul(high ^ low, 0x85ebca6b) ^ (high >>> 13);
}
