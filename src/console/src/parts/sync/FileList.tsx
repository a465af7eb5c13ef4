import { Text } from '@mantine/core';
import type { SyncFailureInfo, SyncVersionInfo } from '../../api/syncs';
import { State } from '../Badge';
import { DataTable, type Column } from '../DataTable';
import { bytes, words } from '../format';
import { When } from '../When';
import { number, printable } from './syncText';

export const FileName = ({ path }: { path: string }) => <bdi className="mono file-name">{printable(path)}</bdi>;

interface Props<T> {
  label: string;
  columns: Column<T>[];
  rows: T[] | undefined;
  /** The length of the list before the service cut it. */
  total: number | undefined;
  empty?: string;
  error?: unknown;
}

/** A table of files that says when it is incomplete. */
export function FileList<T>({ rows, total = 0, ...table }: Props<T>) {
  const shown = rows ?? [];
  // Two names can have the same display string, so a row has no unique key.
  const keys = new Map(shown.map((row, index) => [row, String(index)]));
  return (
    <>
      <DataTable {...table} rows={shown} pending={!rows} rowKey={(row) => keys.get(row) ?? ''} />
      {shown.length > 0 && total > shown.length && (
        <Text size="xs" c="dimmed" px={14} py="xs">
          The list has {number(shown.length)} of {number(total)} entries.
        </Text>
      )}
    </>
  );
}

export const versionColumns: Column<SyncVersionInfo>[] = [
  { title: 'File', cell: (row) => <FileName path={row.path} />, look: 'wide' },
  { title: 'Reason', cell: (row) => words(row.reason), look: 'tight' },
  { title: 'Kept since', cell: (row) => <When at={row.time} absolute="seconds" />, look: 'tight' },
  { title: 'Size', cell: (row) => bytes(row.size), look: 'right' },
];

const failureColumns: Column<SyncFailureInfo>[] = [
  { title: 'Severity', cell: (row) => <State of={row.isWarning ? 'warning' : 'error'} />, look: 'tight' },
  { title: 'File', cell: (row) => <FileName path={row.path} /> },
  { title: 'Endpoint', cell: (row) => row.endpoint, look: 'tight' },
  {
    title: 'Cause',
    look: 'wide',
    cell: (row) => (
      <>
        {printable(row.message)}
        <Text size="xs" c="dimmed" className="mono">
          {row.code}
        </Text>
      </>
    ),
  },
];

export const FailureList = ({ failures, total }: { failures: SyncFailureInfo[]; total?: number }) => (
  <FileList label="Failures" columns={failureColumns} rows={failures} total={total} />
);
