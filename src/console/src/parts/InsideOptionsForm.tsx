import { Button, Group, NativeSelect, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import type { InsideQuery } from './insideOptions';
import { setQuery } from './router';

const formats = [{ value: '', label: 'As recorded' }, 'raw', 'qcow2', 'vmdk', 'vhdx', 'vhd'];

/** Each change starts another helper VM, so nothing is sent before the button is pressed. */
export function InsideOptionsForm({ value }: { value: InsideQuery }) {
  const [draft, setDraft] = useState(value);
  const field = (name: keyof InsideQuery) => ({
    size: 'xs' as const,
    value: draft[name] ?? '',
    onChange: (event: { currentTarget: { value: string } }) =>
      setDraft({ ...draft, [name]: event.currentTarget.value || null }),
  });
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        setQuery({ ...draft });
      }}
    >
      <Group align="flex-end" gap="xs" mb={4}>
        <TextInput label="Other disks of the guest" placeholder="Snapshot IDs, with commas" {...field('with')} />
        <TextInput label="LUKS key file on the node" placeholder="/etc/holdfast/luks.key" {...field('luksKeyFile')} />
        <NativeSelect label="Image format" data={formats} {...field('imageFormat')} />
        <Button type="submit" size="xs" variant="default">
          Apply
        </Button>
      </Group>
      <Text size="xs" c="dimmed" mb="sm">
        The first listing starts a helper VM on the node, which can take half a minute.
      </Text>
    </form>
  );
}
