import { NativeSelect, SimpleGrid, TextInput } from '@mantine/core';
import type { DiskLocation } from '../../api/disks';
import { useCluster } from '../useCluster';

interface Props {
  /** Tells the copies apart, such as "First". */
  name: string;
  value: DiskLocation;
  adopted: boolean;
  onChange: (value: DiskLocation) => void;
}

export function LocationFields({ name, value, adopted, onChange }: Props) {
  const members = (useCluster().data?.nodes ?? []).filter((node) => node.kind === 'member').map((node) => node.name);
  const field = (key: keyof DiskLocation, required: boolean) => ({
    required,
    value: value[key] ?? '',
    onChange: (event: { currentTarget: { value: string } }) =>
      onChange({ ...value, [key]: event.currentTarget.value.trim() || (required ? '' : null) }),
  });
  return (
    <SimpleGrid cols={2} spacing="xs">
      <NativeSelect label={`${name} node`} data={['', ...members]} {...field('node', true)} />
      <TextInput label={`${name} device`} placeholder="/dev/sdb" {...field('device', true)} />
      <TextInput label={`${name} replication address`} placeholder="Cluster address" {...field('address', false)} />
      {adopted && <TextInput label={`${name} metadata device`} placeholder="/dev/sdc1" {...field('metadata', true)} />}
    </SimpleGrid>
  );
}
