import { Select, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed, useSecondPerson } from '../api/acts';
import { path } from '../api/client';
import { useChange } from '../api/hooks';
import type { SnapshotRow } from '../api/management';
import { ConfirmDialog } from './ConfirmDialog';
import { RestoreNode } from './RestoreRehearsal';
import { go } from './router';
import { useProposedNode } from './StartRecoveryDialog';
import { told } from './told';

const formats = [
  { value: 'qcow2', label: 'qcow2 (KVM, Proxmox)' },
  { value: 'vhdx', label: 'VHDX (Hyper-V)' },
  { value: 'vmdk', label: 'VMDK (VMware Workstation, VirtualBox)' },
  { value: 'vmdk-stream', label: 'Stream-optimized VMDK (ESXi)' },
  { value: 'raw', label: 'Raw' },
];

export function ExportDialog({ row, onClose }: { row: SnapshotRow; onClose: () => void }) {
  const [chosenNode, setNode] = useState(row.node ?? '');
  const [format, setFormat] = useState('qcow2');
  const [target, setTarget] = useState('');
  const node = useProposedNode(chosenNode);
  const start = useChange('POST /exports', ['/operations', '/jobs']);
  const secondPerson = useSecondPerson()('POST /exports');
  const short = row.id.slice(0, 8);
  const submit = async (reason: string) => {
    const answer = await start.mutateAsync({
      body: { vault: row.vault, snapshot: row.id, node, format, target },
      reason,
    });
    told(answer, 'Export started.');
    const started = executed(answer);
    go(started ? path`/operations/${started.operation}` : '/approvals');
  };
  return (
    <ConfirmDialog
      title={`Export: ${short}`}
      verb="Export"
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <RestoreNode value={node} onChange={setNode} />
      <Select label="Format" data={formats} value={format} onChange={(value) => setFormat(value ?? format)} />
      <TextInput
        label="File"
        required
        description="A new file on the node."
        placeholder={`/srv/${short}.${format}`}
        spellCheck={false}
        value={target}
        onChange={(event) => setTarget(event.currentTarget.value)}
      />
    </ConfirmDialog>
  );
}
