import { Group, MultiSelect, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import { useGet } from '../api/hooks';
import type { SnapshotRow } from '../api/management';
import { sentenceOf } from '../api/problem';
import { moment } from './format';
import { endOf, nameOf, pointOf } from './restore/points';

const limit = 50;

interface Props {
  label: string;
  description?: string;
  vault: string;
  /** IDs, separated by commas. */
  value: string;
  onChange: (value: string) => void;
}

const describe = (row: SnapshotRow) =>
  [moment(row.taken, 'seconds'), nameOf(row), `consistency ${row.consistency}`, ...pointOf(row).warnings].join(', ');

/** Chooses snapshots by their time and content. The service searches the catalog. */
export function SnapshotPicker({ label, description, vault, value, onChange }: Props) {
  const [search, setSearch] = useState('');
  const [day, setDay] = useState('');
  const [text] = useDebouncedValue(search.trim(), 200);
  const [kept, setKept] = useState<SnapshotRow[]>([]);
  const { data, error } = useGet(vault ? '/snapshots' : null, { vault, text, to: endOf(day), limit });
  const ids = value.split(',').filter(Boolean);
  const rows = [...kept, ...(data?.items ?? []).filter((row) => row.status !== 'forgotten' && !row.databaseBackup)];
  const labels = new Map([
    ...ids.map((id) => [id, `Snapshot ${id.slice(0, 8)}`] as const),
    ...rows.map((row) => [row.id, describe(row)] as const),
  ]);
  return (
    <Group gap="xs" align="flex-end">
      <MultiSelect
        flex="1 1 260px"
        miw={0}
        label={label}
        description={[description, data?.next && 'To find older ones, search or set a day.'].filter(Boolean).join(' ')}
        placeholder="Search by path or host"
        nothingFoundMessage="No restore points match."
        error={error && sentenceOf(error)}
        searchable
        searchValue={search}
        onSearchChange={setSearch}
        filter={({ options }) => options}
        data={[...labels].map(([id, name]) => ({ value: id, label: name }))}
        value={ids}
        onChange={(chosen) => {
          setKept(chosen.flatMap((id) => rows.find((row) => row.id === id) ?? []));
          onChange(chosen.join(','));
        }}
      />
      <TextInput type="date" label="List up to" value={day} onChange={(event) => setDay(event.currentTarget.value)} />
    </Group>
  );
}
