import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import type { FileMatch } from '../../api/management';
import { isFolder } from '../../pages/paths';
import { meaningOf } from '../Consistency';
import { bytes, moment } from '../format';
import { DownloadLinks } from '../restore/DownloadLinks';
import { restoreLink } from '../restore/links';
import { Link } from '../router';

export function FileVersions({ vault, file: { path, versions } }: { vault: string; file: FileMatch }) {
  const mayRestore = useCan()('POST /restores');
  const [limit, setLimit] = useState(3);
  return (
    <Stack gap="xs">
      {versions.slice(0, limit).map(({ id, kind, size, modified, snapshot, snapshotTime, consistency }) => {
        const name = `${path.slice(path.lastIndexOf('/') + 1)} from ${moment(snapshotTime, 'seconds')}`;
        return (
          <Group key={id} gap={6} justify="space-between">
            <div title={`Snapshot ${snapshot.slice(0, 8)}. ${meaningOf(consistency)}`}>
              Last backed up {moment(snapshotTime)}
              <Text size="xs" c="dimmed">
                {kind === 'file' ? bytes(size) : kind}, modified {moment(modified)}
              </Text>
            </div>
            <Group gap={6} wrap="nowrap">
              {(kind === 'file' || isFolder(kind)) && (
                <DownloadLinks
                  backup={{ kind: 'files', store: vault, snapshot, paths: [] }}
                  path={path}
                  name={name}
                  isDirectory={isFolder(kind)}
                />
              )}
              {mayRestore && (
                <Link
                  className="button-link"
                  to={restoreLink({ vault, snapshot, select: path })}
                  aria-label={`Restore ${name}`}
                >
                  Restore
                </Link>
              )}
            </Group>
          </Group>
        );
      })}
      {versions.length > limit && (
        <Button size="compact-xs" variant="default" mr="auto" onClick={() => setLimit(limit + 50)}>
          Older versions ({versions.length - limit})
        </Button>
      )}
    </Stack>
  );
}
