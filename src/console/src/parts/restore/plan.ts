import type { FleetRestoreCommands, PlannedRecovery, RestoreAnswer, RestoreStep } from '../../../generated/api';
import { executed } from '../../api/acts';
import type { DatabaseWanted } from '../../api/management';
import { Problem, sentenceOf } from '../../api/problem';
import { call } from '../../api/world';
import { bytes, count, moment, some } from '../format';
import { insideFields } from '../insideOptions';
import { startRequest, type RecoveryKind } from '../recoveries';
import { databaseOf, fileChoices, insideOf, isInPlace, writesFile, type Backup, type Draft } from './draft';
import { serverRole } from './serverRole';

/** A preview, and the request that it describes. Nothing else starts a restore, so the two cannot differ. */
export interface Plan {
  summary: string;
  notes?: string[];
  changes?: RestoreStep[];
  /** Set if existing data can be lost. The user must then type a name. */
  overwrites?: { text: string; typed: string };
  recovery?: PlannedRecovery;
  fleet?: FleetRestoreCommands;
  /** The command that starts the restored database. */
  command?: string;
  /** The declaration of a role that runs it. */
  role?: string;
  start: (reason: string) => Promise<object>;
}

/** Asks the service what the restore would do. It changes nothing. */
export function planRestore(backup: Backup, draft: Draft): Promise<Plan> {
  if (backup.database) return planDatabase(backup.store, databaseOf(backup.database, draft), draft);
  if (backup.kind === 'fleet') return planFleet(backup, draft);
  switch (draft.method) {
    case 'volume':
      return planVolume(backup, draft);
    case 'export':
      return planExport(backup, draft);
    case 'instantRestore':
    case 'mount':
    case 'vm':
    case 'iscsi':
      return planRecovery(draft.method, backup, draft);
    default:
      return planFiles(backup, draft);
  }
}

function answered<T>(answer: T) {
  const result = executed(answer);
  if (!result) throw new Error('The service returned no preview.');
  return result;
}

// An older service sends only the reason, which includes the notes and warnings.
const notesOf = ({ reason, notes, warnings }: RestoreAnswer) =>
  (notes ?? [reason]).concat((warnings ?? []).map((warning) => `Warning: ${warning}`));
const [ENOENT, ENOTDIR] = [2, 20];
const isTooLarge = (error: unknown) =>
  error instanceof Problem && ['look.too-long', 'look.timeout'].includes(error.code);

async function planFiles(backup: Backup, draft: Draft): Promise<Plan> {
  const { node } = draft;
  const [inPlace, isImage] = [isInPlace(backup, draft), draft.method === 'image'];
  const target = inPlace ? '/' : draft.target;
  const request = {
    vault: backup.store,
    snapshot: backup.snapshot,
    paths: isImage ? [] : draft.paths,
    target,
    node,
    ...insideFields(insideOf(backup, draft)),
    ...(isImage ? {} : fileChoices(draft)),
  };
  const start = (overwrite: boolean) => (reason: string) =>
    call('POST /restores', { body: { ...request, overwrite }, reason });
  const where = `${inPlace ? 'the original location' : target} on ${node}`;
  let preview;
  try {
    preview = answered(await call('POST /restores', { body: { ...request, dryRun: true } }));
  } catch (error) {
    if (inPlace || !isTooLarge(error)) throw error;
    return {
      summary: `Restores the selection to ${where}.`,
      notes: ['It is too large to preview. If it would overwrite a file, the restore fails before it writes anything.'],
      start: start(false),
    };
  }
  const { files = 0, bytes: size, overwritten = 0 } = preview.figures ?? {};
  const prefix = isImage ? '' : target.replace(/\/+$/, '');
  const changes = (preview.changes ?? []).map((change) => ({ ...change, path: prefix + change.path }));
  const overwrite = inPlace || overwritten > 0;
  const loss = isImage
    ? `All data in ${changes[0]?.path} on ${node} is overwritten.`
    : `Overwrites ${count(overwritten, 'file')} on ${node}, and any other selected file that differs from the backup by then.`;
  return {
    summary: `Restores ${isImage ? 'the image' : count(files, 'file')} (${bytes(size)}) to ${where}.`,
    notes: [
      ...notesOf(preview),
      ...(changes.some(({ action }) => action === 'keep')
        ? ['Entries with the same content get the owner, permissions and times of the backup.']
        : []),
      ...(files > changes.length ? [`Only ${changes.length} entries are listed, overwrites first.`] : []),
    ],
    changes,
    overwrites: overwrite ? { text: loss, typed: node } : undefined,
    start: start(overwrite),
  };
}

async function planDatabase(vault: string, wanted: DatabaseWanted, draft: Draft): Promise<Plan> {
  const { node, target } = draft;
  const request = { vault, snapshot: null, paths: null, node, target };
  const dryRun = async (database: DatabaseWanted) =>
    answered(await call('POST /restores', { body: { ...request, database, dryRun: true } }));
  const database = { ...wanted };
  if (draft.earlierServer && draft.timeline) {
    // Only the dry run knows where the earlier server's WAL ends.
    const { reusedTimelines, reason } = await dryRun(wanted).catch((error: unknown) => {
      if (!(error instanceof Problem && error.details.reusedTimelines)) throw error;
      return { ...error.details, reason: error.message };
    });
    if (!reusedTimelines)
      throw new Error(`Node ${node} is too old to follow the earlier server. Choose an upgraded node. ${reason}`);
    database.untilSnapshot = reusedTimelines.find(({ timeline }) => timeline === Number(draft.timeline))?.untilSnapshot;
    if (!database.untilSnapshot) throw new Error(`No second server was found on timeline ${draft.timeline}. ${reason}`);
  }
  const preview = await dryRun(database);
  const source = database.time ? `${database.name} as of ${moment(database.time, true)}` : database.name;
  const role = database.replaceSource ? 'a replacement for the source' : 'an isolated copy';
  return {
    summary: database.only
      ? `Writes a dump of ${database.only} from ${source} to ${target} on ${node}.`
      : `Restores ${source} to ${target} on ${node}, as ${role}. No server is started.`,
    notes: notesOf(preview),
    changes: preview.changes ?? [],
    command: preview.startCommand ?? undefined,
    role: preview.server ? await serverRole(preview.server, node) : undefined,
    start: (reason) =>
      draft.method === 'instantRestore'
        ? call('POST /recoveries', { body: startRequest('instantRestore', { vault, database }, draft), reason })
        : call('POST /restores', { body: { ...request, database }, reason }),
  };
}

async function planFleet({ store: name, snapshot }: Backup, draft: Draft): Promise<Plan> {
  const { target, paths } = draft;
  const body = { snapshot, target, paths: paths.length > 0 ? paths : null, ...fileChoices(draft) };
  const request = { params: { name }, body };
  return {
    summary: `At its next poll, ${name} restores ${some(paths) || 'all files'} to ${target}.`,
    notes: ['The machine’s own configuration must allow restores.'],
    overwrites: {
      text: `The disks of ${name} cannot be checked from here. If ${target} has files of the same name, they are overwritten.`,
      typed: name,
    },
    fleet: answered(await call('POST /fleet/machines/{name}/restore-commands', request)),
    start: (reason) => call('POST /fleet/machines/{name}/restores', { ...request, reason }),
  };
}

async function planVolume({ store: vault, snapshot }: Backup, draft: Draft): Promise<Plan> {
  const given = Object.entries(draft.options).filter(([, value]) => value !== '');
  const request = { scenario: 'volume', vault, options: { ...Object.fromEntries(given), snapshot } };
  const recovery = answered(await call('POST /disaster-recovery/plan', { body: request }));
  const { plan, node } = recovery;
  return {
    summary: `${plan.title}.`,
    overwrites: {
      text: `Replaces the contents of ${draft.options.volume}, including all changes since this restore point.`,
      typed: plan.cluster,
    },
    recovery,
    start: (reason) =>
      call('POST /disaster-recovery/start', { body: { ...request, node, fingerprint: plan.fingerprint }, reason }),
  };
}

async function planExport({ store: vault, snapshot }: Backup, draft: Draft): Promise<Plan> {
  const { node, format, target } = draft;
  return {
    summary: `Creates the ${format} file ${target} on ${node}.`,
    notes: await checkUnused(draft),
    start: (reason) => call('POST /exports', { body: { vault, snapshot, node, format, target }, reason }),
  };
}

async function planRecovery(kind: RecoveryKind, { store: vault, snapshot }: Backup, draft: Draft): Promise<Plan> {
  const choices = kind === 'instantRestore' ? fileChoices(draft) : {};
  const body = { ...startRequest(kind, { vault, snapshot }, draft), ...choices };
  const { node } = draft;
  const overlay = `Changes go to an overlay in ${body.stateDirectory ?? 'a new state directory'}, never to the backup.`;
  const summaries = {
    instantRestore: `Makes ${draft.directory.trim() || 'the whole snapshot'} available in ${body.target} on ${node}, and copies its data there in the background.`,
    mount: `Mounts the snapshot read-only in ${body.target ?? 'a new directory'} on ${node}.`,
    vm: `Boots a virtual machine on ${node}, ${draft.network === 'none' ? 'without a network' : 'with outgoing connections'}. ${overlay}`,
    iscsi: `Serves the image from ${node}, ${draft.noAuth ? 'without authentication' : 'with CHAP authentication'}. ${overlay}`,
  };
  return {
    summary: summaries[kind],
    notes: [
      ...(body.target ? await checkUnused(draft) : []),
      'It runs as a new role until you end it under Recoveries.',
    ],
    start: (reason) => call('POST /recoveries', { body, reason }),
  };
}

/** For the methods that have no dry run. The node checks the target again when it starts. */
async function checkUnused({ method, node, target }: Draft): Promise<string[]> {
  try {
    const { hasFiles, directories } = await call('GET /machines/{name}/directories', {
      params: { name: node, path: target },
    });
    if (!writesFile(method) && !hasFiles && directories.every((name) => name === 'lost+found')) return [];
  } catch (error) {
    const errno = error instanceof Problem ? error.details.errno : undefined;
    if (errno === ENOENT) return [];
    if (errno !== ENOTDIR) return [`The target could not be checked. ${sentenceOf(error)}`];
  }
  throw new Error(
    `${target} on ${node} is in use. Choose ${writesFile(method) ? 'a new file' : 'a new or empty directory'}.`,
  );
}
