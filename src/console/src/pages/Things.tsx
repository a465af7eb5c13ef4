import { Text } from '@mantine/core';
import { useList } from '../api/hooks';
import type { Thing } from '../api/management';
import { BackupDaysLegend, useBackupDays } from '../parts/BackupDays';
import { State } from '../parts/Badge';
import { restoreLink } from '../parts/restore/links';
import { NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { duration } from '../parts/format';
import { stateOf, urgencyOf } from '../parts/itemState';
import { PageFrame } from '../parts/PageFrame';
import { VaultUnreachable } from '../parts/PolicyStatus';
import { Link } from '../parts/router';
import { sorted } from '../parts/rows';
import { When } from '../parts/When';
import { termFor } from '../parts/terms';

const choices = [
  { name: 'state', label: 'State', of: stateOf },
  { name: 'policy', label: 'Policy', of: (row: Thing) => row.policy },
];

/** Is the recovery point met, now, for each protected thing. */
export function Things() {
  const things = useList('/things', {}, 15_000);
  const daysOf = useBackupDays();
  return (
    <PageFrame title="Protected items" lead="The age of each item’s newest backup compared with its RPO, and the recovery time estimated from measured restores and failovers.">
      {things.items.length > 0 && <BackupDaysLegend />}
      <div className="panel">
        <DataTable<Thing> label="Protected items" rows={sorted(things.items, urgencyOf, false)}
          find={row => `${row.name} ${row.node ?? ''} ${row.policy}`} choices={choices} error={things.error}
          pending={things.pending} rowKey={row => `${row.kind} ${row.name} ${row.node} ${row.policy}`}
          empty="No protected items. Create a policy to add some." columns={[
          { title: 'State', look: 'tight',
            cell: row => (row.unreachableVaults ? <VaultUnreachable /> : <State of={stateOf(row)} />) },
          { title: 'Item', look: 'wide', cell: row => (
            <>
              {row.displayName ?? row.name}<Text size="xs" c="dimmed">{termFor(row.kind)}{row.policy && <>, policy <Link to={`/policies/${encodeURIComponent(row.policy)}`}>{row.policy}</Link></>}</Text>
              {daysOf(row)}
              <Text size="xs" c="dimmed">{row.sentence} {row.hint}</Text>
            </>
          ) },
          { title: 'Node', sort: row => row.node, cell: row => <NodeLink name={row.node} />, look: 'tight' },
          { title: 'RPO', cell: row => duration(row.rpoSeconds), look: 'right' },
          { title: 'Backup age', sort: row => row.ageSeconds, cell: row => duration(row.ageSeconds), look: 'right' },
          { title: 'Max.\u00a0age in\u00a030\u00a0d', cell: row => duration(row.worst30dSeconds), look: 'right' },
          { title: 'Age\u00a0if node\u00a0fails', cell: row => duration(row.predictedSeconds), look: 'right' },
          { title: 'Recovery time', cell: row => duration(row.rtoSeconds), look: 'right' },
          { title: 'Last verified', cell: row => <When at={row.lastProof} />, look: 'tight' },
          { title: '', cell: row => row.lastSnapshot && <Link className="button-link" to={restoreLink({ item: row.key })} aria-label={`Restore points of ${row.name}`}>Restore</Link> },
        ]} />
      </div>
    </PageFrame>
  );
}
