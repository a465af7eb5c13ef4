import { Fieldset, MultiSelect, SimpleGrid, Stack, TextInput } from '@mantine/core';
import type { Policy } from '../api/management';

type Copy = NonNullable<Policy['copies']>[number];

interface Props {
  policy: Policy;
  /** The names of all registered vaults. */
  vaults: string[];
  problemOf: (field: string) => string | undefined;
  onChange: (copies: Copy[] | null) => void;
}

export function PolicyCopyFields({ policy, vaults, problemOf, onChange }: Props) {
  const copies = policy.copies ?? [];
  const select = (names: string[]) =>
    onChange(names.length > 0 ? names.map((vault) => copies.find((copy) => copy.vault === vault) ?? { vault }) : null);
  const bind = (index: number, key: 'schedule' | 'bandwidth') => ({
    value: copies[index]?.[key] ?? '',
    error: problemOf(`copies[${index}].${key}`),
    onChange: ({ currentTarget: { value } }: React.ChangeEvent<HTMLInputElement>) =>
      onChange(copies.map((copy, at) => (at === index ? { ...copy, [key]: value || null } : copy))),
  });
  return (
    <Fieldset legend="Copies">
      <Stack gap="sm">
        <MultiSelect
          label="Copy to"
          description={
            vaults.length > 1
              ? 'Set a copy’s own retention, window or RPO in the YAML.'
              : 'A copy needs a second vault. Add one under Vaults.'
          }
          data={vaults.filter((vault) => !policy.vaults?.includes(vault))}
          value={copies.map((copy) => copy.vault)}
          onChange={select}
          error={problemOf('copies')}
        />
        {copies.map(({ vault }, index) => (
          <SimpleGrid key={vault} cols={{ base: 1, sm: 2 }}>
            <TextInput label={`When to copy to ${vault}`} placeholder="at least hourly" {...bind(index, 'schedule')} />
            <TextInput label={`Upload limit for ${vault}`} placeholder="10MiB" {...bind(index, 'bandwidth')} />
          </SimpleGrid>
        ))}
      </Stack>
    </Fieldset>
  );
}
