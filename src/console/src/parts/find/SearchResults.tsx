import { Button, Group, Stack, Text } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import type { FileMatch } from '../../api/management';
import { call } from '../../api/world';
import { DataTable } from '../DataTable';
import { moment } from '../format';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { FileVersions } from './FileVersions';
import { keyOf, mergeMatches } from './matches';

export function SearchResults({ vault, text }: { vault: string; text: string }) {
  const { data, error, isFetching, fetchNextPage } = useInfiniteQuery({
    queryKey: ['file-search', text, vault],
    queryFn: ({ pageParam, signal }) =>
      call('GET /vaults/{name}/search', { params: { name: vault, text, until: pageParam }, signal }),
    initialPageParam: null as string | null,
    getNextPageParam: (page) => page.next,
    staleTime: Infinity,
  });
  const pages = data?.pages ?? [];
  const next = pages.at(-1)?.next;
  // The server keeps the first page short.
  const continues = pages.length === 1 && Boolean(next);
  useEffect(() => {
    if (continues) void fetchNextPage();
  }, [continues, fetchNextPage]);
  const warnings = [
    pages.some((page) => page.truncated) && 'More files match than are listed. Type more of the name.',
    pages.some((page) => page.unreadable > 0) && 'Some backups are damaged and could not be searched. Check the vault.',
  ].filter(Boolean);
  return (
    <Panel title={`In vault ${vault}`} flush>
      <DataTable<FileMatch>
        label={`Files matching ${text}`}
        rows={mergeMatches(pages.flatMap((page) => page.files))}
        initialRows={25}
        error={data ? null : error}
        pending={isFetching}
        rowKey={keyOf}
        empty={next ? 'No matches so far.' : 'No matching files.'}
        columns={[
          { title: 'File', cell: (file) => <FileName file={file} /> },
          { title: 'Versions', cell: (file) => <FileVersions vault={vault} file={file} /> },
        ]}
      />
      {(next || warnings.length > 0) && (
        <Stack gap="xs" p="sm" role="status">
          {warnings.length > 0 && (
            <Text size="sm" c="var(--warn)">
              {warnings.join(' ')}
            </Text>
          )}
          <ProblemNote error={error} />
          {next && (
            <Group gap="sm">
              <Text size="sm">Backups up to {moment(next)} have not been searched yet.</Text>
              <Button variant="default" loading={isFetching} onClick={() => void fetchNextPage()}>
                Search older backups
              </Button>
            </Group>
          )}
        </Stack>
      )}
    </Panel>
  );
}

function FileName({ file: { path, host, versions } }: { file: FileMatch }) {
  const slash = path.lastIndexOf('/');
  return (
    <div style={{ overflowWrap: 'anywhere' }}>
      <Text size="sm" fw={600}>
        <bdi>{path.slice(slash + 1)}</bdi>
      </Text>
      <Text size="xs" c="dimmed" title={`Snapshot host: ${host}`}>
        <bdi>{path.slice(0, slash) || '/'}</bdi> on {versions[0]?.node ?? host}
      </Text>
    </div>
  );
}
