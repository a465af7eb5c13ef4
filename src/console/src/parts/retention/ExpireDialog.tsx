import { Text } from '@mantine/core';
import type { UnmanagedHistory } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { PreviewDialog } from '../PreviewDialog';
import { subjectOf } from './retentionText';

const route = 'POST /vaults/{name}/expire';
const touches = ['/unmanaged-snapshots', '/snapshots', '/vaults'];

/** Forgets the snapshots of a history, but none that is newer than the preview. */
export function ExpireDialog({ history, onClose }: { history: UnmanagedHistory; onClose: () => void }) {
  const { id, vault: name } = history;
  const preview = useDryRun(route, { params: { name, dryRun: true }, body: { history: id } });
  const { data } = preview;
  return (
    <PreviewDialog
      title={`Expire the snapshots of ${subjectOf(history)}`}
      verb="Expire"
      typed={id}
      input={data?.expired ? { params: { name }, body: { history: id, until: data.history.newest } } : null}
      {...{ route, preview, touches, onClose }}
    >
      <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
        {data?.message}
      </Text>
    </PreviewDialog>
  );
}
