import { Alert, Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { base, path } from '../api/client';
import { useCan } from '../api/features';
import type { FleetFile } from '../api/fleet';
import { useGet } from '../api/hooks';
import { target } from '../api/routes';
import { DataTable } from '../parts/DataTable';
import { ancestorsOf } from '../parts/fleet/fleetText';
import { RestoreDialog } from '../parts/fleet/RestoreDialog';
import { bytes, words } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Link, usePlace } from '../parts/router';
import { When } from '../parts/When';

const content = 'GET /fleet/machines/{name}/snapshots/{id}/content';

/** Browses a snapshot of a fleet machine. */
export function FleetSnapshot({ name, id }: { name: string; id: string }) {
  const can = useCan();
  const directory = usePlace().query.get('path') ?? '/';
  const [restoring, setRestoring] = useState<{ path: string; name: string } | null>(null);
  const isWindows = useGet('/fleet/machines/{name}', { name }).data?.machine.os === 'windows';
  const listing = useGet('/fleet/machines/{name}/snapshots/{id}/files', { name, id, path: directory });
  const data = listing.isPlaceholderData ? undefined : listing.data;
  const linkTo = (inside: string) => path`/fleet/${name}/snapshots/${id}?path=${inside}`;

  const actions = (item: Pick<FleetFile, 'name' | 'path' | 'type'>) => (
    <Group gap={6} justify="flex-end" wrap="nowrap">
      {can(content) && (item.type === 'file' || item.type === 'dir') && (
        <a
          className="button-link"
          download
          href={base + target(content, { name, id, path: item.path }).url}
          aria-label={`Download ${item.type === 'dir' ? 'ZIP of ' : ''}${item.name}`}
        >
          {item.type === 'dir' ? 'Download ZIP' : 'Download'}
        </a>
      )}
      {can('POST /fleet/machines/{name}/restore-commands') && (
        <Button
          size="compact-xs"
          variant="default"
          aria-label={`Restore ${item.name}`}
          onClick={() => setRestoring(item)}
        >
          Restore…
        </Button>
      )}
    </Group>
  );
  return (
    <PageFrame
      title={`Snapshot ${id.slice(0, 8)}`}
      trail={[
        { to: '/fleet', text: 'Fleet' },
        { to: path`/fleet/${name}`, text: name },
      ]}
      lead="The machine wrote this content. Trust a download no more than you trust the machine."
    >
      {data?.truncated && (
        <Alert color="yellow" variant="outline">
          This directory has more entries than are listed. Its ZIP archive and a restore include all of them.
        </Alert>
      )}
      <div className="panel">
        <Group p="xs" justify="space-between">
          <Text component="nav" aria-label="Directory" className="mono">
            <Link to={linkTo('/')}>Snapshot</Link>
            {' › '}
            {ancestorsOf(directory, isWindows).map((step, i) => (
              <span key={step.path}>
                {isWindows ? i > 0 && '\\' : '/'}
                <Link to={linkTo(step.path)}>
                  <bdi>{step.name}</bdi>
                </Link>
              </span>
            ))}
          </Text>
          {data && actions({ name: directory === '/' ? 'all files' : data.displayPath, path: directory, type: 'dir' })}
        </Group>
        <DataTable<FleetFile>
          key={directory}
          label="Files"
          rows={data?.files ?? []}
          rowKey={(file) => file.path}
          find={(file) => file.name}
          error={listing.error}
          pending={!data}
          empty="This directory is empty."
          columns={[
            {
              title: 'Name',
              sort: (file) => file.name,
              cell: (file) => {
                const text = (
                  <bdi className="file-name">
                    {(directory === '/' && ancestorsOf(file.path, isWindows)[0]?.name) || file.name}
                  </bdi>
                );
                return file.type === 'dir' ? <Link to={linkTo(file.path)}>{text}</Link> : text;
              },
              look: 'wide',
            },
            {
              title: 'Type',
              sort: (file) => file.type,
              cell: (file) => (file.type === 'dir' ? 'Directory' : words(file.type)),
              look: 'tight',
            },
            {
              title: 'Size',
              sort: (file) => file.size,
              cell: (file) => bytes(file.type === 'file' ? file.size : null),
              look: 'right',
            },
            {
              title: 'Modified',
              sort: (file) => file.modified,
              cell: (file) => <When at={file.modified} absolute />,
              look: 'tight',
            },
            { title: '', cell: actions },
          ]}
        />
      </div>
      {restoring && (
        <RestoreDialog
          machine={name}
          snapshot={id}
          item={restoring}
          isWindows={isWindows}
          onClose={() => setRestoring(null)}
        />
      )}
    </PageFrame>
  );
}
