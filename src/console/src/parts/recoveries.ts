import type { Recovery, StartRecoveryRequest } from '../api/management';
import { bytes, moment } from './format';

export type RecoveryKind = Recovery['kind'];
export type RecoverySource = Pick<StartRecoveryRequest, 'vault' | 'snapshot' | 'database'>;

export const kindNames: Record<RecoveryKind, string> = {
  mount: 'Mount',
  instantRestore: 'Instant restore',
  iscsi: 'iSCSI target',
  vm: 'Virtual machine',
};

/** The image files and moved disks. They have no overlay, so a discard keeps their data. */
export const keptDisks = ({ status }: Recovery) => status?.disks?.filter((disk) => !disk.hasOverlay) ?? [];

const unsavedOf = ({ status }: Recovery) =>
  (status?.disks ?? [])
    .filter((disk) => disk.hasOverlay)
    .map(({ number, lastBackup }) => {
      const since = lastBackup ? ` since ${moment(lastBackup.time)}` : '';
      return `Any changes to disk ${number}${since} are in no backup, unless its clients have made one.`;
    });

/** What discarding a recovery deletes and what it keeps. */
export function lossOf(recovery: Recovery): string {
  const { kind, status, mayHaveChanges } = recovery;
  if (kind === 'mount') return 'The snapshot is unmounted. No data is deleted.';
  if (kind === 'instantRestore') {
    return status?.progress?.isComplete
      ? 'Hydration is complete, so the restored files and all changes are kept.'
      : 'Unless hydration is complete, all restored files and every change to them are permanently deleted.';
  }
  const paths = keptDisks(recovery).map((disk) => disk.path);
  const kept = paths.length > 0 ? `The data in ${paths.join(', ')} is kept, but its clients lose access.` : '';
  if (mayHaveChanges === false && !kept) return 'It has no changes.';
  // The confirmation for the kept disks also covers writes to the others before the stop.
  if (mayHaveChanges === false && !status?.disks?.some((disk) => disk.hasOverlay)) return kept;
  const changes = status?.changedBytes ? `${bytes(status.changedBytes)} of changes` : 'Any changes';
  return [`${changes} in its overlays are permanently deleted.`, ...unsavedOf(recovery), kept].join(' ').trimEnd();
}

/** The fields of the form that starts a recovery. An empty text means the default. */
export const emptyRecoveryDraft = {
  node: '',
  target: '',
  directory: '',
  stateDirectory: '',
  inside: false,
  firmware: 'auto',
  memory: '',
  network: 'none',
  chapUser: '',
  chapSecretFile: '',
  initiators: '',
  noAuth: false,
};

export type RecoveryDraft = typeof emptyRecoveryDraft;

const given = (text: string) => text.trim() || undefined;

/** The request for a form. It has only the fields of its kind, because the service refuses others. */
export function startRequest(kind: RecoveryKind, source: RecoverySource, draft: RecoveryDraft): StartRecoveryRequest {
  const request = { kind, ...source, node: draft.node };
  const stateDirectory = given(draft.stateDirectory);
  switch (kind) {
    case 'mount':
      return { ...request, target: given(draft.target), inside: draft.inside };
    case 'instantRestore': {
      const directory = source.snapshot && given(draft.directory);
      const snapshot = directory ? `${source.snapshot}:${directory}` : source.snapshot;
      return { ...request, snapshot, target: given(draft.target) };
    }
    case 'vm':
      return {
        ...request,
        stateDirectory,
        vm: { firmware: draft.firmware, memory: given(draft.memory), network: draft.network },
      };
    case 'iscsi': {
      const allowInitiators = draft.initiators.split(/[\s,]+/).filter(Boolean);
      const access = draft.noAuth
        ? { noAuth: true }
        : { chapUser: given(draft.chapUser), chapSecretFile: given(draft.chapSecretFile) };
      return { ...request, stateDirectory, iscsi: { allowInitiators, ...access } };
    }
  }
}
