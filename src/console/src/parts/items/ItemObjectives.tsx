import { Text } from '@mantine/core';
import { path } from '../../api/client';
import type { Thing } from '../../api/management';
import { BackupDaysLegend, useBackupDays } from '../BackupDays';
import { DataTable } from '../DataTable';
import { duration } from '../format';
import { Panel } from '../Panel';
import { Link } from '../router';
import { RpoVerdict } from './ItemVerdict';

/** How an item stands against the RPO and RTO of each of its policies. */
export function ItemObjectives({ objectives }: { objectives: Thing[] }) {
  const daysOf = useBackupDays();
  return (
    <Panel title="Objectives" actions={<BackupDaysLegend />} flush>
      <DataTable<Thing>
        label="Objectives"
        rows={objectives}
        rowKey={(row) => `${row.policy} ${row.key}`}
        columns={[
          { title: 'State', look: 'tight', cell: (row) => <RpoVerdict of={row} /> },
          {
            title: 'Policy',
            look: 'wide',
            cell: (row) => (
              <>
                <Link to={path`/policies/${row.policy}`}>{row.policy}</Link>
                {daysOf(row)}
                <Text size="xs" c="dimmed">
                  {row.sentence} {row.hint}
                </Text>
              </>
            ),
          },
          { title: 'RPO', look: 'right', cell: (row) => duration(row.rpoSeconds) },
          { title: 'Backup age', look: 'right', cell: (row) => duration(row.ageSeconds) },
          { title: 'Max. age in 30 d', look: 'right', cell: (row) => duration(row.worst30dSeconds) },
          { title: 'Age if node fails', look: 'right', cell: (row) => duration(row.predictedSeconds) },
          { title: 'Recovery time', look: 'right', cell: (row) => duration(row.rtoSeconds) },
        ]}
      />
    </Panel>
  );
}
