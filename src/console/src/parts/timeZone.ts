import { moment, offset } from './format';

// Chromium reports these former names, which newer Linux distributions no longer install.
const renamed: Record<string, string> = {
  'America/Buenos_Aires': 'America/Argentina/Buenos_Aires',
  'America/Indianapolis': 'America/Indiana/Indianapolis',
  'Asia/Calcutta': 'Asia/Kolkata',
  'Asia/Katmandu': 'Asia/Kathmandu',
  'Asia/Rangoon': 'Asia/Yangon',
  'Asia/Saigon': 'Asia/Ho_Chi_Minh',
  'Europe/Kiev': 'Europe/Kyiv',
};

export function browserZone(): string {
  const name = Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC';
  return renamed[name] ?? name;
}

const utcTime = / (\d{4}-\d\d-\d\d) (\d\d:\d\d(:\d\d)?)(?: UTC|Z)(?![\w+−/-])/g;
const proseFields = new Set([
  'because',
  'detail',
  'message',
  'reason',
  'sentence',
  'statusReason',
  'warning',
  'warnings',
]);

/** Rewrites the UTC times in a sentence for the browser's time zone. A quoted time is an argument, and stays. */
export const withLocalTimes = (prose: string): string =>
  prose.replace(utcTime, (original, day: string, clock: string, seconds?: string) => {
    const time = new Date(`${day}T${clock}Z`);
    return Number.isNaN(time.getTime()) ? original : ` ${moment(time, seconds ? 'seconds' : false)} ${offset(time)}`;
  });

const localized = (value: unknown): unknown =>
  typeof value === 'string' ? withLocalTimes(value) : Array.isArray(value) ? value.map(localized) : value;

/** Parses an answer of the service, so that its sentences use the same time zone as the rest of the page. */
export const parseWithLocalTimes = (json: string): unknown =>
  JSON.parse(
    json,
    json.search(utcTime) < 0 ? undefined : (key, value: unknown) => (proseFields.has(key) ? localized(value) : value),
  );
