/** Cuts one attempt at a test case out of the log of a cluster, which earlier attempts have used too. */
import { incarnationMark } from '../../formats/history/trace.ts';

/** Of a longer output, the middle is left out. Every result that did not pass holds its output in memory. */
const charactersMax = 512 * 1024;
const stampWidth = 11;
const marker = new RegExp(String.raw`^ *(\d+\.\d{3}) s {2}${incarnationMark}\d+ of \S+ begins ---$`, 'gm');

/**
 * Returns the end of the log, with the times of the attempt's transcript, and incarnations counted from 1.
 * @param startsMs the times at which the attempt started the node
 */
export function attemptLog(log: string, startsMs: readonly number[]): string {
  const [startMs] = startsMs;
  if (startMs === undefined) return '';
  const first = [...log.matchAll(marker)].at(-startsMs.length);
  if (first === undefined) return bounded(log);
  const shiftSeconds = startMs / 1_000 - Number(first[1]);
  let incarnation = 0;
  return bounded(log.slice(first.index))
    .replaceAll(marker, (line) => line.replace(/\d+(?= of )/, () => String((incarnation += 1))))
    .replaceAll(/^ *(\d+\.\d{3}) s(?= {2})/gm, (_, seconds: string) =>
      `${Math.max(0, Number(seconds) + shiftSeconds).toFixed(3)} s`.padStart(stampWidth),
    );
}

function bounded(log: string): string {
  if (log.length <= charactersMax) return log;
  const half = charactersMax / 2;
  const head = log.slice(0, half).replace(/\n.*$/, '');
  const tail = log.slice(-half).replace(/^.*\n/, '');
  return `${head}\n[raft-lab] ${log.length - head.length - tail.length} characters are left out here\n${tail}`;
}
