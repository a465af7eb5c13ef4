import { Fieldset, SimpleGrid, Text, TextInput } from '@mantine/core';
import type { Policy } from '../api/management';
import { hasDatabase } from './policyDefaults';

const countedRules = ['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly'];

interface Props {
  policy: Policy;
  problemOf: (field: string) => string | undefined;
  onChange: (field: string, value: string) => void;
}

export function PolicyRetentionFields({ policy, problemOf, onChange }: Props) {
  const { keep, delay } = policy.retention ?? {};
  const bind = (field: string, value: string | null | undefined) => ({
    value: value ?? '',
    error: problemOf(field),
    onChange: (event: React.ChangeEvent<HTMLInputElement>) => onChange(field, event.currentTarget.value),
  });
  return (
    <Fieldset legend="Retention">
      {hasDatabase(policy) && (
        <Text size="sm" mb="sm">
          A database whose log is archived can be restored to any second of the recovery window. The counted rules need
          that window, and keep older base backups without their later log, so each restores only to its own end.
        </Text>
      )}
      <SimpleGrid cols={{ base: 2, xs: 3, md: 6 }}>
        {countedRules.map((rule) => (
          <TextInput
            key={rule}
            label={`Keep ${rule}`}
            inputMode="numeric"
            {...bind(`retention.keep.${rule}`, keep?.[rule])}
          />
        ))}
      </SimpleGrid>
      <SimpleGrid mt="md" cols={{ base: 1, sm: 2 }}>
        <TextInput
          label="Recovery window"
          description="Keeps every backup within this period, such as 14d."
          {...bind('retention.keep.within', keep?.within)}
        />
        <TextInput
          label="Undo period"
          description="How long expired snapshots can be recovered. Enter 0s for none."
          placeholder="7d"
          {...bind('retention.delay', delay)}
        />
      </SimpleGrid>
    </Fieldset>
  );
}
