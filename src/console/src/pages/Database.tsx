import { Code, List, SimpleGrid, Text } from '@mantine/core';
import type { DatabasePromotion, ReplicatedDatabase } from '../api/databases';
import { useGet } from '../api/hooks';
import { State } from '../parts/Badge';
import { NodeLink, RoleLink } from '../parts/ConsoleLink';
import { DatabaseActions } from '../parts/database/DatabaseActions';
import { healthTones, lossOf, replicationOf, upgradeOf } from '../parts/database/databaseText';
import { MemberTable } from '../parts/database/MemberTable';
import { formatParameters } from '../parts/database/settingsDraft';
import { DataTable, type Column } from '../parts/DataTable';
import { Facts } from '../parts/Facts';
import { bytes, words } from '../parts/format';
import { LastOutput } from '../parts/logs/LastOutput';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { When } from '../parts/When';

const trail = [{ to: '/databases', text: 'Databases' }];

const promotionColumns: Column<DatabasePromotion>[] = [
  { title: 'Time', cell: (row) => <When at={row.at} absolute="seconds" />, look: 'tight' },
  { title: 'Kind', cell: (row) => words(row.kind) },
  { title: 'From', cell: (row) => <NodeLink name={row.from} />, look: 'tight' },
  { title: 'To', cell: (row) => <NodeLink name={row.to} />, look: 'tight' },
  { title: 'Timeline', cell: (row) => row.timeline, look: 'right' },
  { title: 'Start LSN', cell: (row) => <span className="mono">{row.lsn}</span>, look: 'tight' },
  {
    title: 'Data loss',
    cell: (row) => <State of={lossOf(row)} text={lossOf(row)} tone={row.mayHaveLostCommits ? 'bad' : 'ok'} plain />,
  },
];

export function Database({ role }: { role: string }) {
  const { data, error } = useGet('/replicated-databases/{role}', { role }, 2_000);
  return (
    <PageFrame
      title={role}
      trail={trail}
      badge={data && <State of={data.health} tone={healthTones[data.health]} />}
      actions={data && <DatabaseActions database={data} />}
    >
      <ProblemNote error={error} />
      {data && <Details database={data} />}
    </PageFrame>
  );
}

function Details({ database }: { database: ReplicatedDatabase }) {
  const isKnown = database.health !== 'unknown';
  const writes = database.acceptsWrites ? 'Accepted' : database.health === 'blocked' ? 'Blocked' : 'Not accepted';
  return (
    <>
      <Notes title="Problems" lines={database.problems} />
      {database.problems.length > 0 && <LastOutput role={database.name} />}
      <Notes title="Warnings" lines={database.warnings ?? []} />
      <Panel title="Members" flush>
        <MemberTable database={database} />
      </Panel>
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Panel title="Status">
          <Facts
            of={[
              ['Primary', <NodeLink key="primary" name={database.primary} />],
              ['Timeline', database.timeline],
              ['Writes', isKnown ? writes : null],
              ['Automatic failover', isKnown ? (database.canFailOver ? 'Possible' : 'Not possible') : null],
              ['Replication', replicationOf(database)],
              ['Maximum lag', bytes(database.maxLagBytes)],
              ['Write timeout', database.writeTimeout],
              ['Major upgrade', database.upgrade && upgradeOf(database.upgrade)],
              ['Rewind', database.rewind?.message],
              ['Role', <RoleLink key="role" name={database.name} />],
            ]}
          />
        </Panel>
        <Panel title="Connection">
          <Facts
            of={[
              ['Primary address', database.addresses.join(', ')],
              ['Read-only address', database.readAddresses.join(', ')],
              ['Port', database.port],
              ['Health port', database.healthPort],
              [
                'Connection string',
                <span key="connection" className="mono">
                  {database.connectionString}
                </span>,
              ],
            ]}
          />
        </Panel>
        <Listing title="Parameters" text={formatParameters(database.parameters)} />
        <Listing title="pg_hba.conf" text={database.pgHba.join('\n')} />
      </SimpleGrid>
      <Panel title="Promotions" flush>
        <DataTable
          label="Promotions"
          columns={promotionColumns}
          rows={database.promotions}
          rowKey={(row) => `${row.at} ${row.timeline}`}
          empty="No promotions yet."
        />
      </Panel>
    </>
  );
}

function Notes({ title, lines }: { title: string; lines: string[] }) {
  if (lines.length === 0) return null;
  return (
    <Panel title={title}>
      <List size="sm">
        {lines.map((line) => (
          <List.Item key={line}>{line}</List.Item>
        ))}
      </List>
    </Panel>
  );
}

function Listing({ title, text }: { title: string; text: string }) {
  return (
    <Panel title={title}>
      {text ? (
        <Code block tabIndex={0}>
          {text}
        </Code>
      ) : (
        <Text size="sm" c="dimmed">
          None set.
        </Text>
      )}
    </Panel>
  );
}
