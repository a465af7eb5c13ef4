import type { DatabaseInVault, SnapshotRow } from '../../api/management';
import { moment, some } from '../format';

/** An entry of the timeline. */
export interface RestorePoint {
  id: string;
  taken: string;
  consistency: string;
  detail?: string;
  verified?: boolean;
  warnings: string[];
}

export const pointOf = (row: SnapshotRow): RestorePoint => ({
  id: row.id,
  taken: row.taken,
  consistency: row.consistency,
  verified: row.proof?.state === 'completed',
  warnings: [
    row.suspect && 'Suspect',
    row.lacksData && 'Incomplete',
    row.safetyCopy && 'Safety copy',
    row.status === 'forgotten' && 'Forgotten',
    row.proof?.state === 'failed' && 'Verification failed',
  ].filter((text) => text !== false),
});

type Named = Pick<SnapshotRow, 'databaseBackup' | 'machine' | 'host' | 'paths' | 'node' | 'thing'>;

/** The host of a policy's snapshot is a generated job name, so its item says where the data was. */
function placeOf({ host, node, thing }: Named): string {
  if (!thing) return host;
  const role = /(?:@role\/|^shared-volume:)([^/]+)/.exec(thing)?.[1];
  return role ? `role ${role}` : (node ?? /@([^/@]+)$/.exec(thing)?.[1] ?? host);
}

export function nameOf(row: Named): string {
  if (row.databaseBackup) return `Database ${row.host}`;
  return row.machine ? `Machine ${placeOf(row)}` : `${some(row.paths, 2)} on ${placeOf(row)}`;
}

/** The day in the reader's time zone, as a date field has it. */
export const dayOf = (at: string | number | Date) => moment(at).slice(0, 10);

/** By the calendar, because a day can have 23 or 25 hours. */
export function addDays(day: string, days: number): Date {
  const midnight = new Date(`${day}T00:00`);
  midnight.setDate(midnight.getDate() + days);
  return midnight;
}

/** Undefined for an empty or invalid day. */
export const endOf = (day: string): string | undefined => (day && addDays(day, 1).toJSON()) || undefined;

export const newestFirst = (a: { taken: string }, b: { taken: string }) => Date.parse(b.taken) - Date.parse(a.taken);

export function byDay(points: RestorePoint[]): [string, RestorePoint[]][] {
  const days = new Map<string, RestorePoint[]>();
  for (const point of points) days.set(dayOf(point.taken), [...(days.get(dayOf(point.taken)) ?? []), point]);
  return [...days];
}

/** Several databases may have had one name. A base backup belongs to one; a time means the last one backed up by then. */
export function databaseAt(databases: DatabaseInVault[], snapshot: string | null, time: string | null) {
  return databases
    .flatMap((database) => database.bases.map((base) => ({ ...base, database })))
    .sort(newestFirst)
    .find((base) =>
      snapshot ? base.snapshot === snapshot : time === 'latest' || Date.parse(base.taken) <= Date.parse(time ?? ''),
    )?.database;
}
