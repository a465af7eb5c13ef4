import type { SyncEndpointInfo, SyncInfo } from '../../api/syncs';
import { bytes, duration } from '../format';
import type { Tone } from '../tone';

export const rules = [
  { value: 'mirror', label: 'Mirror', effect: 'Makes the others match the source. Deletes files that it lacks.' },
  { value: 'copy', label: 'Copy', effect: 'Copies new and changed files from the source. Deletes nothing.' },
  { value: 'newer-only', label: 'Newer only', effect: 'Like Copy, but skips files that are newer at a destination.' },
  { value: 'multi-way', label: 'Multi-way', effect: 'Changes go to every endpoint. A conflict keeps both versions.' },
];

export const ruleName = (rule: string) => rules.find(({ value }) => value === rule)?.label ?? rule;

export const stateTones: Record<SyncInfo['state'], Tone> = {
  idle: 'ok',
  scanning: 'busy',
  syncing: 'busy',
  waiting: 'warn',
  paused: 'warn',
  held: 'bad',
  failed: 'bad',
};

export function endpointState({ connected, available, reason }: SyncEndpointInfo): { of: string; tone: Tone } {
  if (connected) return { of: 'connected', tone: 'ok' };
  return available && !reason ? { of: 'ready', tone: 'calm' } : { of: 'unavailable', tone: 'warn' };
}

/** `hq → branch, lab` or `hq ↔ branch`. */
export function direction({ endpoints }: SyncInfo): string {
  const source = endpoints.find((endpoint) => endpoint.isSource);
  const others = endpoints.filter((endpoint) => endpoint !== source).map((endpoint) => endpoint.name);
  return source ? `${source.name} → ${others.join(', ')}` : others.join(' ↔ ');
}

export const number = (value: number) => value.toLocaleString('en');

/** Only a session counts the files, and a zero without one would look like data loss. */
export const filesOf = ({ connected, files }: SyncEndpointInfo) => (connected || files > 0 ? number(files) : '–');

export const lagOf = ({ lagSeconds }: { lagSeconds: number }) => (lagSeconds > 0 ? duration(lagSeconds) : '–');

export const backlogOf = ({ backlog, backlogBytes }: { backlog: number; backlogBytes: number }) =>
  backlog > 0 ? `${number(backlog)} (${bytes(backlogBytes)})` : '–';

/** Escapes the characters that would hide or reorder parts of a file name. */
export const printable = (name: string) =>
  name.replace(/[\p{Cc}\p{Bidi_Control}]/gu, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);
