import { Text } from '@mantine/core';
import { touches } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';
import { AbandonedHistories } from './AbandonedHistories';
import { PolicyNotes } from './PolicyNotes';

interface Props {
  name: string;
  onDeleted: () => void;
  onClose: () => void;
}

/** A failed preview does not prevent the deletion, because the policy's vault may be gone for good. */
export function DeletePolicyDialog({ name, onDeleted, onClose }: Props) {
  const input = { params: { name } };
  const preview = useDryRun('GET /policies/{name}/deletion', input);
  return (
    <PreviewDialog
      route="DELETE /policies/{name}"
      title={`Delete ${name}`}
      verb="Delete"
      typed={name}
      then={onDeleted}
      {...{ input, preview, touches, onClose }}
    >
      <Text size="sm">
        The jobs of this policy are deleted and its backups stop. Its snapshots stay, unless another policy expires
        them.
      </Text>
      <PolicyNotes of={preview.data} />
      <AbandonedHistories reports={preview.data?.retention} />
    </PreviewDialog>
  );
}
