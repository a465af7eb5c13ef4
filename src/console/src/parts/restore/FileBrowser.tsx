import { Anchor, Breadcrumbs, Button, Checkbox, Group, Text, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { useCan } from '../../api/features';
import { below, isFolder, toggled } from '../../pages/paths';
import { ancestorsOf } from '../fleet/fleetText';
import { bytes, moment } from '../format';
import { ProblemNote } from '../ProblemNote';
import { usePlace } from '../router';
import { DownloadLinks } from './DownloadLinks';
import { insideOf, type FieldsProps } from './draft';
import { restoreLabels } from './labels';
import { firstDirectory, listingQuery, type Entry } from './listing';
import { Waiting } from './Step';

const pageSize = 100;

export function FileBrowser({ backup, draft, set }: FieldsProps) {
  const { query } = usePlace();
  const inside = insideOf(backup, draft);
  const [opened, setOpened] = useState<string>();
  const [filter, setFilter] = useState('');
  const [limit, setLimit] = useState(pageSize);
  const crumbs = useRef<HTMLDivElement>(null);
  const { data, error, isFetching, refetch } = useQuery(listingQuery(backup, inside, query, opened));
  const directory = data?.path ?? opened ?? firstDirectory(backup, inside, query);
  const entries = data?.entries.filter(({ name }) => name.toLowerCase().includes(filter.toLowerCase())) ?? [];
  const mayDownload = useCan()('GET /snapshots/{id}/content');
  const stepsTo = (path: string) => ancestorsOf(path, backup.isWindows ?? false);
  const opener = (path: string, text: string) => (
    <Anchor
      key={path}
      component="button"
      type="button"
      size="sm"
      ta="left"
      style={{ whiteSpace: 'pre-wrap' }}
      onClick={() => {
        setOpened(path);
        setFilter('');
        setLimit(pageSize);
        crumbs.current?.focus();
      }}
    >
      <bdi>{text}</bdi>
    </Anchor>
  );
  const row = ({ name, path, kind, size, modified, owner, mode, problem }: Entry) => {
    const implied = draft.paths.some((other) => other !== path && below(path, other));
    return (
      <li key={path}>
        <Checkbox
          size="xs"
          aria-label={`Restore ${name}`}
          checked={implied || draft.paths.includes(path)}
          disabled={implied || Boolean(problem)}
          onChange={() => set({ paths: toggled(draft.paths, path) })}
        />
        <div className="name">
          {isFolder(kind) && !problem ? (
            opener(path, `${stepsTo(path).at(-1)?.name}/`)
          ) : (
            <bdi className="file-name">{name}</bdi>
          )}
          {problem && (
            <Text size="sm" c="var(--warn)">
              Cannot be read. {problem}
            </Text>
          )}
        </div>
        <Text size="xs" c="dimmed" title={owner ? `Owner ${owner}, mode ${mode}` : undefined}>
          {!isFolder(kind) && `${kind === 'file' ? bytes(size) : kind}, `}
          {moment(modified)}
        </Text>
        {!problem && (isFolder(kind) || kind === 'file') && (
          <DownloadLinks backup={backup} inside={inside} path={path} name={name} isDirectory={isFolder(kind)} />
        )}
      </li>
    );
  };
  return (
    <>
      {backup.kind === 'fleet' && (
        <Text size="sm">The machine wrote this content. Trust a download no more than you trust the machine.</Text>
      )}
      <Group justify="space-between" gap="xs">
        <Breadcrumbs
          ref={crumbs}
          tabIndex={-1}
          role="navigation"
          aria-label="Current directory"
          separatorMargin={4}
          style={{ flexWrap: 'wrap', rowGap: 8 }}
        >
          {[{ name: 'Root', path: '/' }, ...stepsTo(directory)].map(({ name, path }) => opener(path, name))}
        </Breadcrumbs>
        <Group gap="xs">
          {data && data.entries.length > 8 && (
            <TextInput
              size="xs"
              aria-label="Filter this directory"
              placeholder="Filter"
              value={filter}
              onChange={(event) => setFilter(event.currentTarget.value)}
            />
          )}
          {mayDownload && data && (
            <>
              <Text size="xs">Download this directory:</Text>
              <DownloadLinks backup={backup} inside={inside} path={directory} name="this directory" isDirectory />
            </>
          )}
        </Group>
      </Group>
      <ProblemNote error={error} labelOf={restoreLabels} />
      {error && (
        <Group>
          <Button variant="default" onClick={() => void refetch()}>
            Retry
          </Button>
        </Group>
      )}
      {isFetching && (
        <Waiting>{inside ? 'Opening the image, which can take half a minute…' : 'Listing files…'}</Waiting>
      )}
      <ul className="restore-list short" aria-label={`Files in ${directory}`}>
        {entries.slice(0, limit).map(row)}
        {entries.length > limit && (
          <li>
            <Button variant="default" onClick={() => setLimit(limit + pageSize)}>
              Show more ({entries.length - limit})
            </Button>
          </li>
        )}
        {data && entries.length === 0 && <li>{filter ? 'No matches.' : 'This directory is empty.'}</li>}
      </ul>
      {data?.truncated && (
        <Text size="sm" c="var(--warn)">
          This directory has more entries than are listed. Its download and its restore include all of them.
        </Text>
      )}
      <div>
        <Text size="sm">
          {draft.paths.length > 0 ? 'Selected:' : 'Nothing is selected, so all files are restored.'}
        </Text>
        {draft.paths.map((path) => (
          <Group key={path} gap={6} mt={2}>
            <bdi className="mono">{path}</bdi>
            <Button
              size="compact-xs"
              variant="default"
              aria-label={`Deselect ${path}`}
              onClick={() => set({ paths: toggled(draft.paths, path) })}
            >
              Deselect
            </Button>
          </Group>
        ))}
      </div>
    </>
  );
}
