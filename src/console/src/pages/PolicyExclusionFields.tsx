import { Anchor, SimpleGrid, Switch, TagsInput, TextInput } from '@mantine/core';
import { useState } from 'react';
import type { PolicyThing } from '../api/management';

type Exclusions = NonNullable<PolicyThing['exclusions']>;

export function PolicyExclusionFields({
  thing,
  onChange,
}: {
  thing: PolicyThing;
  onChange: (thing: PolicyThing) => void;
}) {
  const [isOpen, setOpen] = useState(false);
  const { exclusions } = thing;
  const set = (change: Exclusions) => onChange({ ...thing, exclusions: { ...exclusions, ...change } });
  const list = (key: 'ignoringCase' | 'files' | 'ifPresent', label: string, example: string) => (
    <TagsInput
      label={label}
      placeholder={exclusions?.[key]?.length ? undefined : example}
      value={exclusions?.[key] ?? []}
      onChange={(value) => set({ [key]: value.length > 0 ? value : undefined })}
    />
  );
  return (
    <>
      <TagsInput
        label="Exclude"
        placeholder={thing.exclude?.length ? undefined : '*.tmp'}
        value={thing.exclude ?? []}
        onChange={(value) => onChange({ ...thing, exclude: value })}
      />
      {isOpen || exclusions ? (
        <SimpleGrid cols={{ base: 1, sm: 2 }} my="xs">
          {list('ignoringCase', 'Patterns that ignore case', '*.iso')}
          {list('files', 'Files of patterns', '/etc/backup-excludes')}
          {list('ifPresent', 'Marker files', '.nobackup')}
          <TextInput
            label="Largest file to include"
            placeholder="10G"
            value={exclusions?.largerThan ?? ''}
            onChange={(event) => set({ largerThan: event.currentTarget.value || undefined })}
          />
          <Switch
            label="Skip directories with a CACHEDIR.TAG"
            checked={exclusions?.caches ?? false}
            onChange={(event) => set({ caches: event.currentTarget.checked || undefined })}
          />
        </SimpleGrid>
      ) : (
        <Anchor component="button" type="button" size="sm" ta="left" mb="xs" onClick={() => setOpen(true)}>
          Other exclusions
        </Anchor>
      )}
    </>
  );
}
