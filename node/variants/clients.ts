/** Variants that differ in how they serve clients. */
import type { Entry } from '../core/entry.ts';
import { ByteReader, ByteWriter } from '../encoding/bytes.ts';
import { decodeCommand } from '../registers/command.ts';
import { Registers, type AppliedCommand } from '../registers/registers.ts';
import type { Variants } from './variant.ts';

/** How many of the latest commands `RegistersWithoutDuplicates` remembers. */
const rememberedMax = 64;

/** Skips a command if the same request of the same node was applied recently. */
class RegistersWithoutDuplicates extends Registers {
  /** The identifiers of the latest commands, oldest first. They are part of the replicated state. */
  #applied: readonly string[] = [];

  override apply(entry: Entry): AppliedCommand | null {
    if (entry.payload.kind !== 'command') return super.apply(entry);
    const { incarnation, request } = decodeCommand(entry.payload.command);
    const id = `${incarnation}/${request}`;
    if (this.#applied.includes(id)) return super.apply({ ...entry, payload: { kind: 'no-op' } });
    this.#applied = [...this.#applied, id].slice(-rememberedMax);
    return super.apply(entry);
  }

  override snapshot(): Uint8Array {
    const writer = new ByteWriter();
    writer.text(JSON.stringify(this.#applied));
    writer.bytes(super.snapshot());
    return writer.finish();
  }

  override restore(bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    const applied = JSON.parse(reader.text()) as string[];
    super.restore(reader.bytes());
    this.#applied = applied;
  }
}

export const clients: Variants = {
  'drops-duplicate-commands': { parts: () => ({ createRegisters: () => new RegistersWithoutDuplicates() }) },
  'lease-reads': { tune: (tuning) => ({ ...tuning, leaseReads: true }) },
  'only-leader-serves': {
    hooks: (state) => ({
      step(input, next) {
        const isRequest = input.kind === 'propose' || input.kind === 'read';
        if (isRequest && state.role.kind !== 'leader')
          state.refused.push({ request: input.request, reason: 'not-leader' });
        else if (input.kind !== 'message' || input.message.kind !== 'read-index') next(input);
      },
    }),
  },
};
