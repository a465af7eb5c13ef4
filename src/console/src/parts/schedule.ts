import { browserZone } from './timeZone';

const weekdays = ['Sundays', 'Mondays', 'Tuesdays', 'Wednesdays', 'Thursdays', 'Fridays', 'Saturdays'];

/** The last three fields of a cron expression, and the longest time between two of its runs. */
const dayRules = [
  { cron: '* * *', words: 'Daily', hours: 24 },
  { cron: '* * 1-5', words: 'Weekdays', hours: 3 * 24 },
  ...[...weekdays, 'Sundays'].map((words, day) => ({ cron: `* * ${day}`, words, hours: 7 * 24 })),
  ...Array.from({ length: 28 }, (_, i) => ({ cron: `${i + 1} * *`, words: `Monthly on day ${i + 1}`, hours: 31 * 24 })),
];

const units = [
  { letter: 'm', word: 'minute', hours: 1 / 60 },
  { letter: 'h', word: 'hour', hours: 1 },
  { letter: 'd', word: 'day', hours: 24 },
];

/** A common schedule in words, with the longest time between its runs. Any other one stays as it is written. */
export function describeSchedule(when: string): { words: string; hours?: number } {
  const [, minute = '', hour = '', days] = /^(\d\d?) (\d\d?) (.+)$/.exec(when) ?? [];
  const rule = dayRules.find(({ cron }) => cron === days);
  if (rule) return { words: `${rule.words} at ${hour.padStart(2, '0')}:${minute.padStart(2, '0')}`, hours: rule.hours };
  const [, amount, letter] = /^every (\d+)(\w)$/.exec(when) ?? [];
  const unit = units.find((one) => one.letter === letter);
  if (!unit) return { words: when === 'on-demand' ? 'On demand' : when };
  return {
    words: amount === '1' ? `Every ${unit.word}` : `Every ${amount} ${unit.word}s`,
    hours: Number(amount) * unit.hours,
  };
}

/** The inverse of `describeSchedule`. Other input is passed on for the server to judge. */
export function parseSchedule(typed: string): string {
  const input = typed.trim().toLowerCase();
  const [, days, hour, minute] = /^(.+) at (\d\d?):(\d\d)$/.exec(input) ?? [];
  const rule = dayRules.find(({ words }) => words.toLowerCase() === days);
  if (rule) return `${Number(minute)} ${Number(hour)} ${rule.cron}`;
  const [, amount = '1', word] = /^every (?:(\d+) )?(\w+?)s?$/.exec(input) ?? [];
  const unit = units.find((one) => one.word === word);
  if (unit) return `every ${amount}${unit.letter}`;
  return input === 'on demand' ? 'on-demand' : typed;
}

/** Names the time zone of a time of day, unless it is the browser's. A schedule without one runs in UTC. */
export function scheduleInWords(when: string, zone?: string | null): string {
  const [{ words }, name] = [describeSchedule(when), zone || 'UTC'];
  return /^[\d*@]/.test(when) && name !== browserZone() ? `${words} (${name})` : words;
}
