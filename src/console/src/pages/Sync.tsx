import { Button, SimpleGrid, Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import type { SyncEndpointInfo, SyncInfo } from '../api/syncs';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { NodeLink, RoleLink } from '../parts/ConsoleLink';
import { DataTable, type Column } from '../parts/DataTable';
import { Facts } from '../parts/Facts';
import { bytes } from '../parts/format';
import { LastOutput } from '../parts/logs/LastOutput';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { go } from '../parts/router';
import { FailureList, FileName } from '../parts/sync/FileList';
import { SyncActions, touches } from '../parts/sync/SyncActions';
import { SyncBrake } from '../parts/sync/SyncBrake';
import {
  backlogOf,
  direction,
  endpointState,
  filesOf,
  lagOf,
  number,
  printable,
  ruleName,
  stateTones,
} from '../parts/sync/syncText';
import { SyncTabs } from '../parts/sync/SyncTabs';
import { When } from '../parts/When';

const trail = [{ to: '/syncs', text: 'Sync' }];

const note = (text: ReactNode) =>
  text && (
    <Text size="xs" c="dimmed">
      {text}
    </Text>
  );

const endpointColumns: Column<SyncEndpointInfo>[] = [
  {
    title: 'Endpoint',
    cell: (row) => (
      <>
        {row.name}
        {note(row.isSource && 'Source')}
      </>
    ),
    look: 'tight',
  },
  {
    title: 'State',
    cell: (row) => (
      <>
        <State {...endpointState(row)} />
        {note(row.reason)}
      </>
    ),
  },
  {
    title: 'Machine',
    cell: (row) => (
      <>
        <NodeLink name={row.node} />
        {row.role && (
          <div>
            Role <RoleLink name={row.role} />
          </div>
        )}
      </>
    ),
    look: 'tight',
  },
  {
    title: 'Directory',
    cell: (row) => (
      <>
        <FileName path={row.path} />
        {note([`As ${row.user}`, row.detection].filter(Boolean).join(', '))}
      </>
    ),
    look: 'wide',
  },
  { title: 'Files', cell: filesOf, look: 'right' },
  { title: 'Lag', cell: lagOf, look: 'right' },
  { title: 'Backlog', cell: backlogOf, look: 'right' },
];

export function Sync({ sync: name }: { sync: string }) {
  const { data, error } = useGet('/syncs/{sync}', { sync: name }, 2_000);
  if (!data)
    return (
      <PageFrame title={name} trail={trail}>
        <ProblemNote error={error} />
      </PageFrame>
    );
  const { sync } = data;
  return (
    <PageFrame
      title={name}
      trail={trail}
      badge={<State of={sync.state} tone={stateTones[sync.state]} />}
      actions={<Actions sync={sync} />}
    >
      <ProblemNote error={error} />
      {sync.held && <SyncBrake sync={sync} held={sync.held} />}
      <Summary sync={sync} />
      <Panel title="Endpoints" flush>
        <DataTable label="Endpoints" columns={endpointColumns} rows={sync.endpoints} rowKey={(row) => row.name} />
      </Panel>
      {sync.failures.length > 0 && (
        <Panel title={sync.failedPaths > 0 ? 'Failures and warnings' : 'Warnings'} flush>
          <FailureList failures={sync.failures} total={sync.failedPaths} />
        </Panel>
      )}
      <SyncTabs detail={data} />
    </PageFrame>
  );
}

function Actions({ sync }: { sync: SyncInfo }) {
  const can = useCan();
  return (
    <>
      <SyncActions sync={sync} />
      {can('POST /apply') && (
        <Button variant="default" onClick={() => go(path`/syncs/${sync.name}/edit`)}>
          Edit
        </Button>
      )}
      <Act
        needs="DELETE /syncs/{sync}"
        params={{ sync: sync.name }}
        touches={touches}
        then={() => go('/syncs')}
        confirm={{
          title: `Delete ${sync.name}`,
          verb: 'Delete',
          typed: sync.name,
          children: <Text size="sm">The sync stops. Its files and kept versions stay at every endpoint.</Text>,
        }}
      >
        Delete…
      </Act>
    </>
  );
}

function Summary({ sync }: { sync: SyncInfo }) {
  const { totals } = sync;
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
      <Panel title="Status">
        <Facts
          of={[
            ['Details', sync.reason && printable(sync.reason)],
            ['Since', <When key="since" at={sync.since} />],
            ['Rule', `${ruleName(sync.rule)}: ${direction(sync)}`],
            [
              'Schedule',
              sync.schedule === 'monitor' ? (
                'Monitor'
              ) : (
                <>
                  {sync.schedule}
                  {sync.nextRun && (
                    <>
                      ; next run <When at={sync.nextRun} />
                    </>
                  )}
                </>
              ),
            ],
            ['Runs on', <NodeLink key="node" name={sync.node} />],
          ]}
        />
        <LastOutput job={sync.name} />
      </Panel>
      <Panel title="Totals">
        <Facts
          of={[
            ['Changes', number(totals.changes)],
            ['Transferred', bytes(totals.bytesTransferred)],
            ['Saved', `${bytes(totals.bytesSaved)} by deltas, renames and compression`],
            ['Conflicts', number(totals.conflicts)],
          ]}
        />
      </Panel>
    </SimpleGrid>
  );
}
