import { Checkbox, Select, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed, useSecondPerson } from '../api/acts';
import { path } from '../api/client';
import { useChange } from '../api/hooks';
import { ConfirmDialog } from './ConfirmDialog';
import {
  emptyRecoveryDraft,
  startRequest,
  type RecoveryDraft,
  type RecoveryKind,
  type RecoverySource,
} from './recoveries';
import { FolderInput } from './FolderInput';
import { RestoreNode } from './RestoreRehearsal';
import { go } from './router';
import { told } from './told';
import { useCluster } from './useCluster';

interface Props {
  kind: RecoveryKind;
  source: RecoverySource;
  isImage?: boolean;
  initial?: Partial<RecoveryDraft>;
  onClose: () => void;
}

type TextField = {
  [Name in keyof RecoveryDraft]: RecoveryDraft[Name] extends string ? Name : never;
}[keyof RecoveryDraft];

const forms: Record<RecoveryKind, { verb: string; lead: string }> = {
  mount: { verb: 'Mount', lead: 'Shows the snapshot read-only in a directory of the node.' },
  instantRestore: {
    verb: 'Start instant restore',
    lead: 'The directory is writable at once, while its data is fetched in the background.',
  },
  iscsi: {
    verb: 'Start iSCSI',
    lead: 'Serves the image as a writable LUN. Changes go to an overlay, never to the snapshot.',
  },
  vm: { verb: 'Start VM', lead: 'Boots the image. Changes go to an overlay, never to the snapshot.' },
};

/** The node that a form proposes: the given one if it is up, otherwise the one that serves the console. */
export function useProposedNode(wanted: string): string {
  const cluster = useCluster().data;
  return cluster?.nodes.some((node) => node.name === wanted && node.state === 'up')
    ? wanted
    : (cluster?.answeredBy ?? '');
}

export function StartRecoveryDialog({ kind, source, isImage, initial, onClose }: Props) {
  const [draft, setDraft] = useState<RecoveryDraft>({ ...emptyRecoveryDraft, ...initial });
  const node = useProposedNode(draft.node);
  const start = useChange('POST /recoveries', ['/recoveries', '/cluster']);
  const secondPerson = useSecondPerson()('POST /recoveries') && kind === 'instantRestore';
  const set = (change: Partial<RecoveryDraft>) => setDraft({ ...draft, ...change });
  const text = (name: TextField) => ({
    value: draft[name],
    spellCheck: false,
    onChange: (event: { currentTarget: HTMLInputElement }) => set({ [name]: event.currentTarget.value }),
  });
  const folder = (name: TextField) => ({
    node,
    value: draft[name],
    onChange: (value: string) => set({ [name]: value }),
  });
  const submit = async (reason: string) => {
    const answer = await start.mutateAsync({ body: startRequest(kind, source, { ...draft, node }), reason });
    told(answer, 'Started.');
    const started = executed(answer);
    go(started ? path`/recoveries/${started.recovery}` : '/approvals');
  };
  const { verb, lead } = forms[kind];
  const subject = source.database?.name ?? source.snapshot?.slice(0, 8);
  return (
    <ConfirmDialog
      title={`${verb}: ${subject}`}
      verb={verb}
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <Text size="sm">{lead}</Text>
      {source.database && (
        <Text size="sm">No database server is started. The page of the recovery shows how to start one.</Text>
      )}
      <RestoreNode value={node} onChange={(node) => set({ node })} />
      {kind === 'mount' && (
        <FolderInput
          label="Directory"
          description={
            'Default: a new one in /mnt/holdfast, for root only.' +
            (draft.inside ? ' Elsewhere, other users can read what the permissions in the image allow.' : '')
          }
          {...folder('target')}
        />
      )}
      {kind === 'mount' && isImage && (
        <Checkbox
          label="Show the files inside the image"
          checked={draft.inside}
          onChange={(event) => set({ inside: event.currentTarget.checked })}
        />
      )}
      {kind === 'instantRestore' && !source.database && (
        <TextInput
          label="Directory in the snapshot"
          description="Default: the whole snapshot."
          {...text('directory')}
        />
      )}
      {kind === 'instantRestore' && (
        <FolderInput
          label="Target directory"
          required
          description="Must be empty or not exist yet."
          placeholder="/srv/restored"
          {...folder('target')}
        />
      )}
      {kind === 'vm' && (
        <>
          <Select
            label="Firmware"
            value={draft.firmware}
            onChange={(firmware) => set({ firmware: firmware ?? 'auto' })}
            data={[
              { value: 'auto', label: 'Detect' },
              { value: 'bios', label: 'BIOS' },
              { value: 'uefi', label: 'UEFI' },
            ]}
          />
          <TextInput label="Memory" placeholder="2G" {...text('memory')} />
          <Select
            label="Network"
            value={draft.network}
            onChange={(network) => set({ network: network ?? 'none' })}
            description="With a network, the copy can reach production systems."
            data={[
              { value: 'none', label: 'None (isolated)' },
              { value: 'user', label: 'Outgoing connections (NAT)' },
            ]}
          />
        </>
      )}
      {kind === 'iscsi' && (
        <>
          {!draft.noAuth && <TextInput label="CHAP user" required {...text('chapUser')} />}
          {!draft.noAuth && (
            <TextInput
              label="CHAP secret file"
              required
              description="A file on the node."
              {...text('chapSecretFile')}
            />
          )}
          <Checkbox
            label="No authentication: anyone who reaches the node can read and write the disk"
            checked={draft.noAuth}
            onChange={(event) => set({ noAuth: event.currentTarget.checked })}
          />
          <TextInput
            label="Allowed initiators"
            description="Comma-separated IQNs. Default: all."
            {...text('initiators')}
          />
        </>
      )}
      {(kind === 'vm' || kind === 'iscsi') && (
        <FolderInput
          label="State directory"
          description="It needs space for all changes. Default: a new one in /var/lib/holdfast-recoveries."
          {...folder('stateDirectory')}
        />
      )}
    </ConfirmDialog>
  );
}
