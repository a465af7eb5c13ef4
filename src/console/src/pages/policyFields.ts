import type { Policy } from '../api/management';
import { labelsFrom } from '../parts/fieldLabels';
import { words } from '../parts/format';

const ofPolicy = labelsFrom({
  name: 'Name',
  description: 'Description',
  things: 'Protected items',
  fleet: 'Fleet items',
  vaults: 'Vaults',
  user: 'Run as user',
  alertChannels: 'Alert channels',
  rpoSeconds: 'RPO',
  rtoSeconds: 'RTO',
  'schedule.when': 'Schedule',
  'schedule.zone': 'Time zone',
  'schedule.window': 'Backup window',
  'schedule.missed': 'Missed runs',
  'schedule.bandwidth': 'Bandwidth limit',
  'schedule.required': 'Allowed nodes',
  'schedule.preCommand': 'Pre-command',
  'schedule.postCommand': 'Post-command',
  'schedule.commandTimeout': 'Command timeout',
  'retention.keep': 'Retention',
  'retention.delay': 'Undo period',
  'verification.checkWhen': 'Vault check schedule',
  'verification.checkRead': 'Data read by each check',
  'verification.proofWhen': 'Restore verification schedule',
  'verification.scratch': 'Scratch directory for verification',
  'verification.boot': 'Boot disk images',
  'verification.bootExpect': 'Expected text on the serial port',
  'verification.bootTimeout': 'Boot timeout',
  'verification.bootMemory': 'VM memory',
  'verification.bootFirmware': 'VM firmware',
  'verification.bootDiskBus': 'VM disk controller',
});

const ofItem = labelsFrom({
  kind: 'Kind',
  node: 'Node or role',
  with: 'Node or role',
  exclude: 'Exclude pattern',
  iexclude: 'Case-insensitive pattern',
  'exclude-file': 'Files of patterns',
  'exclude-if-present': 'Marker files',
  'exclude-larger-than': 'Largest file to include',
  allowEmpty: 'Allow empty',
  server: 'Server',
  'server.engine': 'Engine',
  'server.data': 'Data directory',
  'server.optionFile': 'Option file',
  'server.passwordSecret': 'Password secret',
  'server.spool': 'WAL archive directory',
});

/** What the policy form calls a field of the API. It is undefined for a field that only the YAML tab has. */
export function policyFieldLabel(field: string, policy: Pick<Policy, 'things'>): string | undefined {
  const [, rule] = /^retention\.keep\.(.+)$/.exec(field) ?? [];
  if (rule) return rule === 'within' ? 'Recovery window' : `Keep ${rule}`;
  const [, position, key] = /^fleet\[(\d+)\](?:\.(\w+))?/.exec(field) ?? [];
  if (position) return `${key ? `${words(key)} of fleet` : 'Fleet'} item ${Number(position) + 1}`;
  const [, index, inner] = /^things\[(\d+)\](?:\.(.+))?$/.exec(field) ?? [];
  if (index === undefined) return ofPolicy(field);
  const number = Number(index) + 1;
  if (inner === undefined) return `Item ${number}`;
  const kind = policy.things?.[Number(index)]?.kind;
  const nameLabel = kind === 'tree' || kind === 'image' ? 'Path' : 'Name';
  return `${inner === 'name' ? nameLabel : (ofItem(inner) ?? inner)} of item ${number}`;
}
