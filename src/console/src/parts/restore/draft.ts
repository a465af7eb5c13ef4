import type { DatabaseWanted } from '../../api/management';
import { moment } from '../format';
import type { InsideQuery } from '../insideOptions';
import { emptyRecoveryDraft, type RecoveryDraft } from '../recoveries';

/** The chosen restore point. */
export interface Backup {
  kind: 'files' | 'machine' | 'image' | 'database' | 'fleet';
  /** The vault, or the fleet machine. */
  store: string;
  /** Empty for a database. */
  snapshot: string;
  paths: string[];
  node?: string | null;
  /** The shared volumes that it holds, as ROLE/RESOURCE. */
  volumes?: string[];
  database?: DatabaseWanted;
  hasWal?: boolean;
  hasBinaryLog?: boolean;
  isWindows?: boolean;
}

export const methods = {
  files: { label: 'Files', description: 'Restore or download selected files, or all of them.' },
  database: { label: 'Database', description: 'Restore a data directory. You then start a server on it.' },
  instantRestore: {
    label: 'Instant restore',
    description: 'Use the data at once, while it is copied in the background.',
  },
  dump: { label: 'SQL dump', description: 'Export one database, or some of its tables.' },
  image: { label: 'Volume', description: 'Write the whole image to a file or a device.' },
  volume: {
    label: 'Shared volume',
    description: 'Stop its roles, replace its contents and start them again. Name a VM to replace only its disks.',
  },
  vm: { label: 'Virtual machine', description: 'Boot the backup without restoring it first.' },
  export: { label: 'Export', description: 'Create a disk file for KVM, Hyper-V or VMware.' },
  iscsi: { label: 'iSCSI target', description: 'Serve the image as a writable LUN.' },
  mount: { label: 'Mount', description: 'Show the backup read-only in a directory.' },
};

export type Method = keyof typeof methods;

/** The methods that fit. The first is the default, and writes to a new location. */
export function methodsFor({ kind, volumes, hasWal }: Backup): [Method, ...Method[]] {
  const shared: Method[] = volumes?.length ? ['volume'] : [];
  switch (kind) {
    case 'fleet':
      return ['files'];
    case 'database':
      return hasWal ? ['database', 'instantRestore', 'dump'] : ['database', 'dump'];
    case 'image':
      return ['image', 'files', ...shared, 'vm', 'export', 'iscsi', 'mount'];
    case 'machine':
      return ['files', 'instantRestore', 'vm', 'export', 'mount'];
    case 'files':
      return ['files', 'instantRestore', ...shared, 'mount'];
  }
}

export interface Draft extends RecoveryDraft {
  method: Method;
  /** Empty for everything. */
  paths: string[];
  inPlace: boolean;
  image: InsideQuery;
  format: string;
  replaceSource: boolean;
  /** Empty to stop if a recorded number is another account on the target. */
  owners: string;
  timeline: string;
  earlierServer: boolean;
  only: string;
  tables: string;
  /** These three have one entry on each line. */
  skipGtids: string;
  skipTables: string;
  serverOptions: string;
  acceptStatements: boolean;
  /** The options of the volume scenario. */
  options: Record<string, string>;
}

export interface FieldsProps {
  backup: Backup;
  draft: Draft;
  set: (change: Partial<Draft>) => void;
}

export function defaultDraft(backup: Backup): Draft {
  const volumes = backup.volumes ?? [];
  const role = volumes[0]?.split('/')[0] ?? '';
  return {
    ...emptyRecoveryDraft,
    method: methodsFor(backup)[0],
    paths: [],
    inPlace: false,
    image: { with: null, luksKeyFile: null, imageFormat: null },
    format: 'qcow2',
    replaceSource: false,
    owners: '',
    timeline: '',
    earlierServer: false,
    only: '',
    tables: '',
    skipGtids: '',
    skipTables: '',
    serverOptions: '',
    acceptStatements: false,
    options: { volume: volumes.length > 1 ? role : (volumes[0] ?? '') },
  };
}

/** A new path. It is not in /var/tmp, where other users can create it first and old files are deleted. */
export function defaultTarget(
  { isWindows }: Backup,
  { method, format }: Draft,
  now: number,
  home: string | null,
): string {
  if (method === 'mount') return '';
  const name = `restored-${moment(now, 'seconds').replace(/[-:]/g, '').replace(' ', '-')}`;
  const endings: Partial<Record<Method, string>> = { image: '.img', dump: '.sql', export: `.${format.split('-')[0]}` };
  return isWindows ? `C:\\${name}` : `${home ?? '/srv'}/${name}${endings[method] ?? ''}`;
}

export const allowsInPlace = ({ kind }: Backup, { method }: Draft) =>
  method === 'files' && (kind === 'files' || kind === 'machine');
export const isInPlace = (backup: Backup, draft: Draft) => draft.inPlace && allowsInPlace(backup, draft);
export const writesFile = (method: Method) => method === 'image' || method === 'dump' || method === 'export';
export const hasTarget = (method: Method) => method !== 'vm' && method !== 'iscsi' && method !== 'volume';
export const insideOf = ({ kind }: Backup, draft: Draft) =>
  kind === 'image' && draft.method === 'files' ? draft.image : null;

/** The fields of a request that say how files are restored. */
export const fileChoices = ({ owners, replaceSource }: Draft) => ({
  ...(owners ? { ownershipByName: owners === 'names' } : {}),
  ...(replaceSource ? { replaceSource } : {}),
});

/** What must be corrected before a preview; null if nothing. */
export function problemOf(backup: Backup, draft: Draft): string | null {
  const { method, target } = draft;
  if (isInPlace(backup, draft))
    return draft.paths.length > 0 ? null : 'Select the files to restore to their original location.';
  if (draft.timeline && !/^[1-9]\d{0,8}$/.test(draft.timeline)) return 'The timeline must be a positive number.';
  if (method === 'dump' && !draft.only.trim()) return 'Enter the database to dump.';
  if (!hasTarget(method) || backup.kind === 'fleet' || (method === 'mount' && target === '')) return null;
  return /^\/+[^/]/.test(target) ? null : 'The target must be an absolute path other than /.';
}

function listOf(text: string, separator: string): string[] | undefined {
  const entries = text
    .split(separator)
    .map((entry) => entry.trim())
    .filter(Boolean);
  return entries.length > 0 ? entries : undefined;
}

export function databaseOf(database: DatabaseWanted, draft: Draft): DatabaseWanted {
  const wanted = {
    ...database,
    timeline: draft.timeline ? Number(draft.timeline) : undefined,
    skipGtids: listOf(draft.skipGtids, '\n'),
    skipTables: listOf(draft.skipTables, '\n'),
    serverOptions: listOf(draft.serverOptions, '\n'),
    acceptStatements: draft.acceptStatements || undefined,
  };
  if (draft.method !== 'dump') return { ...wanted, replaceSource: draft.replaceSource };
  return { ...wanted, only: draft.only.trim(), tables: listOf(draft.tables, ',') };
}

/** The deepest directory that contains all of a snapshot's paths. */
export function commonPath(paths: string[]): string {
  const [first = [], ...others] = paths.map((path) => (path.startsWith('/') ? path.split('/').filter(Boolean) : []));
  const end = first.findIndex((name, i) => others.some((other) => other[i] !== name));
  return `/${(end < 0 ? first : first.slice(0, end)).join('/')}`;
}
