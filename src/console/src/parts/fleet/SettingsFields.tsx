import { Checkbox, NumberInput, SimpleGrid, TagsInput } from '@mantine/core';
import type { FleetSettings } from '../../api/fleet';

export function SettingsFields({
  value,
  onChange,
}: {
  value: FleetSettings;
  onChange: (value: FleetSettings) => void;
}) {
  // Uncontrolled, so that a value that the field shows rounded is saved unchanged unless it is edited.
  const amount = (key: 'quotaBytes' | 'silentAfterSeconds', unit: number) => ({
    min: 0,
    defaultValue: value[key] ? Number((value[key] / unit).toPrecision(6)) : '',
    onChange: (typed: string | number) =>
      onChange({ ...value, [key]: typed === '' ? null : Math.round(Number(typed) * unit) }),
  });
  return (
    <>
      <TagsInput
        label="Labels"
        description="Policies select machines by name or label."
        value={value.labels ?? []}
        onChange={(labels) => onChange({ ...value, labels })}
      />
      <SimpleGrid cols={{ base: 1, xs: 2 }}>
        <NumberInput label="Quota (GiB)" placeholder="The server's default" {...amount('quotaBytes', 2 ** 30)} />
        <NumberInput label="Alert if silent for (hours)" placeholder="24" {...amount('silentAfterSeconds', 3600)} />
      </SimpleGrid>
      <Checkbox
        label="Use the default exclusions"
        description="Online-only cloud files, and the app aliases and temporary files of Windows, are not backed up."
        checked={value.defaultExcludes !== false}
        onChange={(event) => onChange({ ...value, defaultExcludes: event.currentTarget.checked })}
      />
      <Checkbox
        label="Use a shadow copy (VSS) on Windows"
        checked={value.vss !== false}
        onChange={(event) => onChange({ ...value, vss: event.currentTarget.checked })}
      />
    </>
  );
}
