const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const dates = [
  /^(?<month>[a-z]+)\.? (?<day>\d\d?),? (?<year>\d{4}),? /,
  /^(?<day>\d\d?)\.? (?<month>[a-z]+)\.?,? (?<year>\d{4}),? /,
];
const clock = /^(\d\d?)[:_.]?(\d\d)(?: ?([ap])\.? ?m\.?)?$/;

/**
 * Turns a time such as `Oct 3, 2026 941 PM` or `3 October 2026 2141` into digits that sort by time. Brightspace writes
 * it in the instructor's language; the result is empty for one that this function cannot read.
 */
export function sortableTime(written: string): string {
  const text = written.toLowerCase().replaceAll(/\s+/g, ' ');
  const date = dates.map((pattern) => pattern.exec(text)).find((match) => match !== null);
  const { year = '', month = '', day = '' } = date?.groups ?? {};
  const [, hour, minute, half] = clock.exec(text.slice(date?.[0].length)) ?? [];
  const monthNumber = months.indexOf(month.slice(0, 3)) + 1;
  if (monthNumber === 0 || minute === undefined) return '';
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === 'p' ? 12 : 0);
  return [year, monthNumber, day, hours, minute].map((field) => String(field).padStart(2, '0')).join('');
}
