import { Alert, Group, Stack, Text } from '@mantine/core';
import { useGet, useList } from '../../api/hooks';
import { BackupDaysLegend, useBackupDays } from '../BackupDays';
import { Consistency } from '../Consistency';
import { DataTable } from '../DataTable';
import { duration } from '../format';
import { stateOf } from '../itemState';
import { PageFrame } from '../PageFrame';
import { ProblemNote } from '../ProblemNote';
import { Link } from '../router';
import { When } from '../When';
import { ItemCopies, ItemPolicies, LastVerification } from './ItemCells';
import { GapAcceptance, ItemGaps } from './ItemGaps';
import { itemRows, policiesOf, verdictOf, type ItemRow } from './itemRows';
import { ItemVerdict, RpoVerdict } from './ItemVerdict';
import { itemLink } from './links';

const choices = [
  { name: 'status', label: 'Status', of: verdictOf },
  { name: 'kind', label: 'Kind', of: (row: ItemRow) => row.kind },
  { name: 'state', label: 'RPO', of: ({ objectives: [worst] }: ItemRow) => (worst ? stateOf(worst) : 'no policy') },
];

const restorePointOf = ({ coverage, objectives }: ItemRow) =>
  coverage ? coverage.restorePoint : objectives[0]?.lastSnapshot;

/** Everything that holds data, with its verdict and its gaps. */
export function ItemList() {
  const report = useGet('/coverage', {}, 30_000);
  const things = useList('/things', {}, 15_000);
  const daysOf = useBackupDays();
  const rows = report.isPending ? [] : itemRows(report.data?.items ?? [], things.items);
  return (
    <PageFrame
      title="Items"
      lead={
        'Everything that holds data. An item is protected if one copy is both recent and off its node, ' +
        'and no check or test restore has failed.'
      }
    >
      {rows.length > 0 && <ProblemNote error={report.error ?? things.error} />}
      {report.data?.warnings.map((warning) => (
        <Alert key={warning} color="yellow" variant="outline">
          {warning}
        </Alert>
      ))}
      {report.data?.notices.map((notice) => (
        <Alert key={notice} color="gray" variant="outline">
          {notice} <Link to="/settings">Recovery key</Link>
        </Alert>
      ))}
      {things.items.length > 0 && <BackupDaysLegend />}
      <div className="panel">
        <DataTable<ItemRow>
          label="Items"
          initialRows={30}
          rows={rows}
          find={(row) => `${row.name} ${row.id} ${policiesOf(row).join(' ')}`}
          choices={choices}
          error={report.error}
          pending={report.isPending}
          rowKey={(row) => row.id}
          columns={[
            { title: 'Status', look: 'tight', cell: (row) => <ItemVerdict of={row} /> },
            {
              title: 'Item',
              look: 'wide',
              sort: (row) => row.name,
              cell: ({ id, name, coverage, objectives: [worst] }) => (
                <Stack gap={4}>
                  <div>
                    <Link to={itemLink(id)} title={id}>
                      <bdi>{name}</bdi>
                    </Link>
                  </div>
                  {worst && daysOf(worst)}
                  {coverage && <ItemGaps item={coverage} size="xs" />}
                  {worst && (!coverage || (coverage.protected && worst.state !== 'met')) && (
                    <Text size="xs" c="dimmed">
                      {worst.sentence} {worst.hint}
                    </Text>
                  )}
                </Stack>
              ),
            },
            { title: 'Policy', look: 'narrow', cell: (row) => <ItemPolicies of={row} /> },
            {
              title: 'RPO',
              look: 'tight',
              cell: ({ objectives: [worst] }) =>
                worst ? (
                  <>
                    <RpoVerdict of={worst} />
                    {!!worst.rpoSeconds && <div>{duration(worst.rpoSeconds)}</div>}
                  </>
                ) : (
                  '–'
                ),
            },
            {
              title: 'Restore point',
              look: 'tight',
              sort: restorePointOf,
              cell: (row) =>
                restorePointOf(row) ? (
                  <>
                    <When at={restorePointOf(row)} />
                    {row.coverage && <Consistency of={row.coverage.consistency} />}
                  </>
                ) : (
                  'none'
                ),
            },
            {
              title: 'Verified',
              look: 'tight',
              cell: ({ coverage, objectives }) =>
                coverage ? <LastVerification of={coverage.lastVerification} /> : <When at={objectives[0]?.lastProof} />,
            },
            { title: 'Copies', look: 'tight', cell: ({ coverage }) => (coverage ? <ItemCopies of={coverage} /> : '–') },
            {
              title: '',
              cell: ({ coverage }) => (
                <Group gap={6} justify="flex-end">
                  {coverage && <GapAcceptance item={coverage} />}
                </Group>
              ),
            },
          ]}
        />
      </div>
    </PageFrame>
  );
}
