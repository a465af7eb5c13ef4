/** A property of rows that a list can be narrowed by. */
export interface Choice<T> {
  /** Its name in the address. */
  name: string;
  label: string;
  of: (row: T) => string;
  /** What is shown before anybody has chosen; all unless given. */
  initial?: string;
}

export type SortValue = string | number | null | undefined;

/** Stands in the address for no choice where there is an initial one. */
export const everything = 'all';

/** What of a choice is asked for; null for all. */
export function asked<T>(choice: Choice<T>, query: URLSearchParams): string | null {
  const value = query.get(choice.name) ?? choice.initial ?? everything;
  return value === everything ? null : value;
}

/** The rows that have a text in them and fit every choice. */
export function fitting<T>(rows: T[], text: string, find: (row: T) => string, choices: Choice<T>[], query: URLSearchParams): T[] {
  const wanted = text.toLowerCase();
  const narrowed = choices.flatMap(choice => {
    const value = asked(choice, query);
    return value === null ? [] : [{ of: choice.of, value }];
  });
  return rows.filter(row => narrowed.every(({ of, value }) => of(row) === value) && (wanted === '' || find(row).toLowerCase().includes(wanted)));
}

/** How many rows each value of a choice would leave, the commonest first. */
export function counted<T>(rows: T[], of: (row: T) => string): [string, number][] {
  const counts = new Map<string, number>();
  for (const row of rows) counts.set(of(row), (counts.get(of(row)) ?? 0) + 1);
  return [...counts].sort(([a, many], [b, few]) => few - many || a.localeCompare(b));
}

const order = new Intl.Collator(undefined, { numeric: true });

/** The rows in order of a value; what has none comes last, either way. */
export function sorted<T>(rows: T[], of: (row: T) => SortValue, down: boolean): T[] {
  const none = (value: SortValue) => value === null || value === undefined || value === '';
  return rows.map(row => ({ row, value: of(row) })).sort((a, b) => {
    if (none(a.value) || none(b.value)) return Number(none(a.value)) - Number(none(b.value));
    const by = typeof a.value === 'number' && typeof b.value === 'number' ? a.value - b.value : order.compare(String(a.value), String(b.value));
    return down ? -by : by;
  }).map(item => item.row);
}

/** Whether a short list can do without its filter bar: nothing is asked for, and no initial choice hides a row. */
export const isUnfiltered = <T>(rows: T[], choices: Choice<T>[], query: URLSearchParams): boolean =>
  !query.get('q') && choices.every(choice => !query.has(choice.name)) && fitting(rows, '', () => '', choices, query).length === rows.length;
