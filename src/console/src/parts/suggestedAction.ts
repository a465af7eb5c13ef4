import type { SuggestedAction } from '../../generated/api';
import { itemLink, itemOfSubject } from './items/links';

/** For each kind of subject: its noun, and its page. The name replaces the asterisk. */
const kinds: Record<string, [noun: string, page: string]> = {
  role: ['role', '/roles/*'],
  job: ['job', '/jobs/*'],
  node: ['node', '/nodes/*'],
  power: ['node', '/nodes/*'],
  vault: ['vault', '/vaults/*'],
  fleet: ['machine', '/fleet/*'],
  postgresql: ['database', '/databases/*'],
  'replicated-disk': ['the replicated disks', '/disks'],
  'shared-volume': ['the shared volumes', '/shared-volumes'],
  cluster: ['the topology', '/cluster'],
  coverage: ['the items', '/items'],
  history: ['the settings', '/settings'],
};

const purposes: Record<string, string> = {
  show: '',
  start: ' to start the cluster',
  stop: ' to stop it',
  failback: ' to accept or decline the failback',
  endMaintenance: ' to end maintenance',
};

interface Step {
  page: string;
  label: string;
  roleToStart?: string;
}

/** The console's words and page for an action; null if it does not know the verb or the subject. */
export function describeAction(action?: SuggestedAction | null): Step | null {
  const item = action?.verb === 'show' ? itemOfSubject(action.subject) : undefined;
  if (item) return { page: itemLink(item), label: 'Open the item' };
  const [kind = '', name = ''] = action?.subject.split(/[:/@]/) ?? [];
  const [known, purpose] = [kinds[kind], purposes[action?.verb ?? '']];
  if (!known || purpose === undefined) return null;
  const [noun, pattern] = known;
  const page = pattern.replace('/*', name && `/${encodeURIComponent(name)}`);
  if (action?.verb === 'start' && kind === 'role') return { page, label: `Start role ${name}`, roleToStart: name };
  const object = page === pattern ? noun : name ? `${noun} ${name}` : `the ${noun}s`;
  return { page, label: `Open ${object}${purpose}` };
}
