import { Text } from '@mantine/core';
import type { DatabaseMember, ReplicatedDatabase } from '../../api/databases';
import { State } from '../Badge';
import { NodeLink } from '../ConsoleLink';
import { DataTable } from '../DataTable';
import { bytes, duration } from '../format';
import { memberTone, restrictionOf } from './databaseText';
import { MemberActions } from './MemberActions';

const note = (text: string | false | null) =>
  text && (
    <Text size="xs" c="dimmed">
      {text}
    </Text>
  );

function problemsOf(member: DatabaseMember, database: ReplicatedDatabase): string[] {
  return [
    member.problem,
    database.primary !== null &&
      member.state === 'standby' &&
      !member.isStreaming &&
      !member.isDelaying &&
      'Not streaming.',
    (member.lagBytes ?? 0) > database.maxLagBytes && 'Lag exceeds max-lag.',
    ...member.divergedWal.map(
      (wal) => `${bytes(wal.bytes)} of diverged WAL (timeline ${wal.timeline}, after ${wal.lsn}) is in ${wal.path}.`,
    ),
  ].filter((text) => typeof text === 'string');
}

export function MemberTable({ database }: { database: ReplicatedDatabase }) {
  return (
    <DataTable
      label="Members"
      rows={database.members}
      rowKey={(row) => row.node}
      columns={[
        {
          title: 'Node',
          cell: (row) => (
            <>
              <NodeLink name={row.node} />
              {note(row.version)}
            </>
          ),
          look: 'tight',
        },
        {
          title: 'State',
          cell: (row) => (
            <>
              <State of={row.state} tone={memberTone(row)} />
              {note(row.canTakeOver && 'Can take over')}
              {note(restrictionOf(row))}
            </>
          ),
          look: 'tight',
        },
        { title: 'Timeline', cell: (row) => row.timeline ?? '–', look: 'right' },
        {
          title: 'LSN',
          cell: (row) => (
            <>
              <span className="mono">{row.lsn ?? '–'}</span>
              {note(row.isStale && row.lsn && 'Last known')}
            </>
          ),
          look: 'tight',
        },
        {
          title: 'Lag',
          cell: (row) => (
            <>
              {bytes(row.lagBytes)}
              {note(!!row.replayLagBytes && `${bytes(row.replayLagBytes)} to replay`)}
              {note(!!row.replayLagSeconds && `Replay ${duration(row.replayLagSeconds)}`)}
            </>
          ),
          look: 'right',
        },
        {
          title: 'Synchronous',
          cell: (row) => (row.node === database.primary ? '–' : row.isSynchronous ? 'Yes' : 'No'),
          look: 'tight',
        },
        { title: 'Pending restart', cell: (row) => row.pendingRestart.join(', ') || '–' },
        {
          title: 'Problems',
          cell: (row) => problemsOf(row, database).join(' ') || '–',
          look: 'wide',
        },
        { title: '', cell: (row) => <MemberActions database={database} member={row} /> },
      ]}
    />
  );
}
