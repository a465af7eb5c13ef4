import type { RetentionReport, UnmanagedHistory } from '../../api/policies';
import { DataTable, type Column } from '../DataTable';
import { bytes } from '../format';
import { subjectOf } from './retentionText';

const columns: Column<UnmanagedHistory>[] = [
  { title: 'Becomes unmanaged', cell: (row) => <bdi>{subjectOf(row)}</bdi> },
  { title: 'Vault', cell: (row) => row.vault, look: 'tight' },
  { title: 'Snapshots', cell: (row) => row.snapshots, look: 'right' },
  { title: 'Size', cell: (row) => bytes(row.bytes), look: 'right' },
];

/** The snapshots that a change takes out of every retention rule. */
export function AbandonedHistories({ reports }: { reports: RetentionReport[] | null | undefined }) {
  const rows = (reports ?? []).flatMap(({ unmanaged }) => unmanaged).filter(({ wasManaged }) => wasManaged);
  if (rows.length === 0) return null;
  return (
    <div className="panel">
      <DataTable
        label="Snapshots that become unmanaged"
        rowKey={(row) => `${row.vault} ${row.id}`}
        initialRows={10}
        {...{ rows, columns }}
      />
    </div>
  );
}
