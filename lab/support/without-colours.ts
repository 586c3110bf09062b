const [escape, bell] = ['\u001B', '\u0007'];
/** A control sequence, the start or end of a hyperlink, or the choice of a character set that `tput sgr0` prints. */
const sequence = new RegExp(
  String.raw`${escape}(?:\[[0-?]*[ -/]*[@-~]|\][^${bell}${escape}\n]*(?:${bell}|${escape}\\)|\(B)`,
  'g',
);

/** Removes a terminal's escape sequences, which many loggers also write to a pipe. Unlike Node's function, this runs in a browser too. */
export function withoutColours(text: string): string {
  return text.replaceAll(sequence, '');
}
