import { Stack, Text } from '@mantine/core';
import { useList } from '../../api/hooks';
import type { Policy, PolicyStatusInfo, Thing } from '../../api/management';
import { BackupDaysLegend, useBackupDays } from '../BackupDays';
import { DataTable } from '../DataTable';
import { count, duration, some } from '../format';
import { RpoVerdict } from '../items/ItemVerdict';
import { itemLink } from '../items/links';
import { urgencyOf } from '../itemState';
import { Panel } from '../Panel';
import { restoreLink } from '../restore/links';
import { Link } from '../router';
import { sorted } from '../rows';
import { When } from '../When';

/** What a policy protects now, each item with its verdict. */
export function PolicyItems({ policy, fleet }: { policy: Policy; fleet: PolicyStatusInfo['fleet'] | undefined }) {
  const items = useList('/things', { policy: policy.name }, 15_000);
  const daysOf = useBackupDays();
  return (
    <Panel title="Items" actions={items.items.length > 0 && <BackupDaysLegend />} flush>
      {!!policy.things?.length && (
        <DataTable<Thing>
          label="Items"
          rows={sorted(items.items, urgencyOf, false)}
          find={(row) => row.displayName ?? row.name}
          initialRows={20}
          error={items.error}
          pending={items.pending}
          rowKey={(row) => row.key}
          empty="The policy’s items match nothing in the cluster."
          columns={[
            {
              title: 'RPO',
              look: 'tight',
              cell: (row) => <RpoVerdict of={row} />,
            },
            {
              title: 'Item',
              look: 'wide',
              cell: (row) => (
                <>
                  <Link to={itemLink(row.key)}>
                    <bdi>{row.displayName ?? row.name}</bdi>
                  </Link>
                  {daysOf(row)}
                  <Text size="xs" c="dimmed">
                    {row.sentence} {row.hint}
                  </Text>
                </>
              ),
            },
            { title: 'Backup age', look: 'right', cell: (row) => duration(row.ageSeconds) },
            { title: 'Last verified', look: 'tight', cell: (row) => <When at={row.lastProof} /> },
            {
              title: '',
              cell: (row) =>
                row.lastSnapshot && (
                  <Link className="button-link" to={restoreLink({ item: row.key })} aria-label={`Restore ${row.name}`}>
                    Restore
                  </Link>
                ),
            },
          ]}
        />
      )}
      {fleet && (
        <Stack gap={4} className="inside">
          {fleet.map(({ item, machines }) => (
            <Text key={item} size="sm">
              Fleet item <b>{item}</b> matches{' '}
              <Link to="/fleet">{machines ? count(machines.length, 'machine') : 'unknown machines'}</Link>
              {!!machines?.length && `: ${some(machines, 20)}`}.
            </Text>
          ))}
        </Stack>
      )}
    </Panel>
  );
}
