import type { FleetItem } from '../../api/fleet';
import type { Policy } from '../../api/management';
import { defaultRetention } from '../retention/defaultRetention';
import { browserZone } from '../timeZone';

export const itemKinds = [
  { value: 'paths', label: 'Files' },
  { value: 'command', label: 'Output of a command' },
  { value: 'wholeMachine', label: 'Whole Linux machine' },
  { value: 'image', label: 'Disk image' },
  { value: 'database', label: 'Database' },
] as const;

export type ItemKind = (typeof itemKinds)[number]['value'];

export function kindOf(item: FleetItem): ItemKind {
  if (item.wholeMachine) return 'wholeMachine';
  return (['command', 'image', 'database'] as const).find((key) => typeof item[key] === 'string') ?? 'paths';
}

/** Keeps the item's name and machines, and drops the keys of its former kind. */
export function withKind(item: FleetItem, kind: ItemKind): FleetItem {
  if (kind === kindOf(item)) return item;
  const { name, machines, label } = item;
  return { name, machines, label, [kind]: kind === 'paths' ? [] : kind === 'wholeMachine' ? true : '' };
}

export const suggestedFleetPolicy = (machines: string): Policy => ({
  name: '',
  fleet: [{ machines, paths: [] }],
  schedule: { when: 'every 24h', zone: browserZone() },
  retention: defaultRetention,
  rpoSeconds: 72 * 3600,
});
