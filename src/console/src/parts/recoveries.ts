import type { Recovery, StartRecoveryRequest } from '../api/management';

export type RecoveryKind = Recovery['kind'];
export type RecoverySource = Pick<StartRecoveryRequest, 'vault' | 'snapshot' | 'database'>;

export const kindNames: Record<RecoveryKind, string> = {
  mount: 'Mount',
  instantRestore: 'Instant restore',
  iscsi: 'iSCSI target',
  vm: 'Virtual machine',
};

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
