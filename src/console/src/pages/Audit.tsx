import { useCan } from '../api/features';
import { usePaged } from '../api/hooks';
import type { AuditEntry, AuditRow } from '../api/management';
import { DataTable } from '../parts/DataTable';
import { HistoryNotice } from '../parts/HistoryNotice';
import { PageFrame } from '../parts/PageFrame';
import { When } from '../parts/When';

const keyOf = (row: AuditRow | AuditEntry) => ('id' in row ? row.id.toString() : `${row.at} ${row.who} ${row.what} ${row.outcome}`);

/** Who changed what. */
export function Audit() {
  const can = useCan();
  // The cluster's own record has the last two hundred; the service's history has all.
  const rows = usePaged(can('GET /history/audit') ? '/history/audit' : '/audit', keyOf);
  return (
    <PageFrame title="Audit log" lead="Requested changes, with the user, source and outcome.">
      <HistoryNotice />
      <div className="panel">
        <DataTable label="Audit log" rows={rows.items} error={rows.error} pending={rows.pending} more={rows.more} loadingMore={rows.loadingMore} rowKey={keyOf} empty="No audit entries." columns={[
          { title: 'Time', cell: row => <When at={row.at} absolute="seconds" />, look: 'tight' },
          { title: 'User', cell: row => row.who, look: 'tight' },
          { title: 'Source', cell: row => <span className="mono">{row.from}</span> },
          { title: 'Action', cell: row => <span className="mono">{row.what}</span> },
          { title: 'Outcome', cell: row => row.outcome ?? '–' },
        ]} />
      </div>
    </PageFrame>
  );
}
