import { Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import { touches } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { labelsFrom } from '../fieldLabels';
import { PreviewDialog } from '../PreviewDialog';

const route = 'POST /policies/{name}/rename';
const labelOf = labelsFrom({ name: 'New name' });

interface Props {
  name: string;
  suggested: string;
  hasDraft: boolean;
  onRenamed: (name: string) => void;
  onClose: () => void;
}

export function RenamePolicyDialog({ name, suggested, hasDraft, onRenamed, onClose }: Props) {
  const [typed, setTyped] = useState(suggested);
  const [settled] = useDebouncedValue(typed, 300);
  const body = { name: typed };
  const isNew = typed === settled && typed !== '' && typed !== name;
  const preview = useDryRun(route, isNew ? { params: { name, dryRun: true }, body } : null);
  return (
    <PreviewDialog
      title={`Rename ${name}`}
      verb="Rename"
      input={preview.data ? { params: { name }, body } : null}
      then={() => onRenamed(typed)}
      {...{ route, preview, labelOf, touches, onClose }}
    >
      <TextInput
        label="New name"
        description="Its jobs, snapshots and history stay with it. Also change the name in any file that you apply."
        required
        maxLength={24}
        value={typed}
        onChange={(event) => setTyped(event.currentTarget.value)}
        spellCheck={false}
        data-autofocus
      />
      {hasDraft && <Text size="sm">Other changes that you have not applied are discarded.</Text>}
    </PreviewDialog>
  );
}
