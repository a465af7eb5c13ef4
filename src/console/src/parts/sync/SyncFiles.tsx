import { Text } from '@mantine/core';
import { useCan } from '../../api/features';
import { useGet } from '../../api/hooks';
import { Act } from '../Act';
import { When } from '../When';
import { FileList, FileName } from './FileList';
import { touches } from './SyncActions';
import { printable } from './syncText';

export function SyncConflicts({ sync }: { sync: string }) {
  const { data, error } = useGet('/syncs/{sync}/conflicts', { sync }, 3_000);
  return (
    <FileList
      label="Conflicts"
      rows={data?.conflicts}
      total={data?.total}
      error={error}
      empty="No conflicts."
      columns={[
        { title: 'File', cell: (row) => <FileName path={row.path} /> },
        { title: 'Conflict copy', cell: (row) => <FileName path={row.copy} />, look: 'wide' },
        { title: 'Copy from', cell: (row) => row.endpoint, look: 'tight' },
        { title: 'Time', cell: (row) => <When at={row.time} />, look: 'tight' },
      ]}
    />
  );
}

export function SyncLocks({ sync }: { sync: string }) {
  const can = useCan();
  const { data, error } = useGet('/syncs/{sync}/locks', { sync, limit: 1000 }, 3_000);
  return (
    <FileList
      label="Locks"
      rows={data?.locks}
      total={data?.total}
      error={error}
      empty="No locked files."
      columns={[
        { title: 'File', cell: (row) => <FileName path={row.path} />, look: 'wide' },
        { title: 'Open at', cell: (row) => row.endpoint, look: 'tight' },
        { title: 'Holder', cell: (row) => printable(row.holder ?? '–') },
        { title: 'Since', cell: (row) => <When at={row.since} />, look: 'tight' },
        {
          title: '',
          when: can('POST /syncs/{sync}/unlock'),
          cell: ({ path }) => (
            // The key closes an open dialog if another file takes this row.
            <Act
              key={path}
              needs="POST /syncs/{sync}/unlock"
              size="compact-xs"
              label={`Break lock on ${printable(path)}`}
              params={{ sync }}
              body={{ path }}
              touches={touches}
              confirm={{
                title: 'Break lock',
                verb: 'Break lock',
                danger: true,
                children: (
                  <Text size="sm">
                    Other endpoints can then write to <FileName path={path} />. Edits at two of them cause a conflict.
                  </Text>
                ),
              }}
            >
              Break lock
            </Act>
          ),
        },
      ]}
    />
  );
}
