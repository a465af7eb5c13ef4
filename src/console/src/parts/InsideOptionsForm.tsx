import { Button, Group, NativeSelect, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import type { InsideQuery } from './insideOptions';
import { SnapshotPicker } from './SnapshotPicker';

const formats = [{ value: '', label: 'As recorded' }, 'raw', 'qcow2', 'vmdk', 'vhdx', 'vhd'];

/** Each change starts another helper VM, so nothing is sent before the button is pressed. */
export function InsideOptionsForm({
  vault,
  value,
  onChange,
}: {
  vault: string;
  value: InsideQuery;
  onChange: (value: InsideQuery) => void;
}) {
  const [draft, setDraft] = useState(value);
  const field = (name: keyof InsideQuery) => ({
    value: draft[name] ?? '',
    onChange: (event: { currentTarget: { value: string } }) =>
      setDraft({ ...draft, [name]: event.currentTarget.value || null }),
  });
  return (
    <details>
      <summary>Encrypted image, several disks or another format</summary>
      <Stack gap="xs" mt="xs" maw={560}>
        <SnapshotPicker
          label="Other disks of the guest"
          vault={vault}
          value={draft.with ?? ''}
          onChange={(ids) => setDraft({ ...draft, with: ids || null })}
        />
        <TextInput label="LUKS key file on the node" placeholder="/etc/holdfast/luks.key" {...field('luksKeyFile')} />
        <NativeSelect label="Image format" data={formats} {...field('imageFormat')} />
        <Group>
          <Button variant="default" onClick={() => onChange(draft)}>
            Apply
          </Button>
        </Group>
      </Stack>
    </details>
  );
}
