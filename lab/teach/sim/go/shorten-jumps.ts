/**
 * Go compiles a function to a loop around nested blocks, with a branch table in the innermost. Every jump
 * stores its target in local variable 0 and returns to the start of that loop. A forward jump can instead
 * leave the right block directly, which is much faster, and is not counted as work.
 */
import { extendedOp, op, WasmReader, skipOperands } from './wasm-binary.ts';

interface Label {
  /** The number of enclosing blocks. */
  readonly depth: number;
  /** For the loop that Go's jumps return to, the block that ends at each target. */
  targets?: readonly (Label | undefined)[];
}

interface WorkPlace {
  readonly kind: 'loop' | 'bulk';
  readonly offset: number;
}

/** Copying a constant number of bytes up to this costs about as much as a jump. */
const smallBytesMax = 1_024;

/**
 * Changes the forward jumps of a function in place.
 * @returns where work must be counted: at the first instruction of each loop, and at each bulk copy or fill
 */
export function shortenJumps(body: Uint8Array): WorkPlace[] {
  const reader = new WasmReader(body);
  const places: WorkPlace[] = [];
  let smallConstantEnd = -1;
  const open: Label[] = [];
  /** The loop that has just begun, as long as only blocks have followed it. */
  let newLoop: Label | undefined;
  reader.skipNumbers(2 * reader.number()); // the declarations of the local variables
  while (!reader.isDone) {
    const { offset } = reader;
    const opcode = reader.byte();
    const isBulk =
      opcode === op.extended &&
      (body[offset + 1] === extendedOp.copy || body[offset + 1] === extendedOp.fill);
    if (isBulk && offset !== smallConstantEnd) places.push({ kind: 'bulk', offset });
    if (newLoop !== undefined && opcode === op.getLocal && reader.takes(0, op.branchTable)) {
      newLoop.targets = Array.from({ length: reader.number() + 1 }, () => open.at(-1 - reader.number()));
    } else if (opcode === op.constant) {
      const target = reader.number();
      if (target <= smallBytesMax) smallConstantEnd = reader.offset;
      if (reader.takes(op.setLocal, 0, op.branch)) redirect(reader, open, target);
    } else skipOperands(reader, opcode);

    if (opcode === op.end) open.pop();
    if (opcode === op.block || opcode === op.loop || opcode === op.if) open.push({ depth: open.length });
    if (opcode === op.loop) places.push({ kind: 'loop', offset: reader.offset });
    if (opcode !== op.block) newLoop = opcode === op.loop ? open.at(-1) : undefined;
  }
  return places;
}

/** Reads the operand of a jump to `target`. If the block that ends there is still open, branches to that. */
function redirect(reader: WasmReader, open: readonly Label[], target: number): void {
  const start = reader.offset;
  const block = open.at(-1 - reader.number())?.targets?.[target];
  if (block !== undefined && open[block.depth] === block)
    reader.replaceNumber(start, open.length - 1 - block.depth);
}
