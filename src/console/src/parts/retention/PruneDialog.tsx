import { Text } from '@mantine/core';
import { touches } from '../../api/jobs';
import type { ExpiringSnapshot } from '../../api/policies';
import { useDryRun } from '../../api/useDryRun';
import { DataTable, type Column } from '../DataTable';
import { count, moment } from '../format';
import { PreviewDialog } from '../PreviewDialog';
import { ExpirySummary } from './ExpirySummary';

const columns: Column<ExpiringSnapshot>[] = [
  { title: 'Snapshot', cell: (row) => <span className="mono">{row.id.slice(0, 8)}</span>, look: 'tight' },
  { title: 'Taken', cell: (row) => moment(row.time, 'seconds'), look: 'tight' },
  { title: 'Host', cell: (row) => row.host },
];

/** Runs a prune job after listing what it would forget. A failed listing does not prevent the run. */
export function PruneDialog({ job, title, onClose }: { job: string; title: string; onClose: () => void }) {
  const input = { params: { job } };
  const preview = useDryRun('GET /jobs/{job}/expiring', input);
  const { data } = preview;
  const unlisted = data ? data.restorePoints - data.expiring.length : 0;
  return (
    <PreviewDialog
      route="POST /jobs/{job}/run"
      title={`Run ${title}`}
      verb="Run now"
      danger
      {...{ input, preview, touches, onClose }}
    >
      <ExpirySummary reports={data && [data]} />
      {!!data?.expiring.length && (
        <div className="panel">
          <DataTable
            label="Expiring snapshots"
            rows={data.expiring}
            rowKey={(row) => row.id}
            initialRows={10}
            columns={columns}
          />
        </div>
      )}
      {unlisted > 0 && <Text size="sm">Not listed: {count(unlisted, 'older restore point')}.</Text>}
      {preview.isError && <Text size="sm">The snapshots that it would forget could not be listed.</Text>}
    </PreviewDialog>
  );
}
