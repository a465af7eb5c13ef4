import { Fieldset, SimpleGrid, TextInput } from '@mantine/core';
import type { Policy } from '../api/management';

interface Props {
  policy: Policy;
  problemOf: (field: string) => string | undefined;
  onChange: (field: string, value: string) => void;
}

export function PolicyHookFields({ policy, problemOf, onChange }: Props) {
  const bind = (key: 'preCommand' | 'postCommand' | 'commandTimeout') => ({
    value: policy.schedule[key] ?? '',
    error: problemOf(`schedule.${key}`),
    spellCheck: false,
    onChange: (event: React.ChangeEvent<HTMLInputElement>) => onChange(`schedule.${key}`, event.currentTarget.value),
  });
  return (
    <Fieldset legend="Hooks">
      <SimpleGrid cols={{ base: 1, sm: 2 }} style={{ alignItems: 'end' }}>
        <TextInput
          label="Pre-command"
          description="A shell command that runs before each item’s backup. If it fails, the backup fails."
          {...bind('preCommand')}
        />
        <TextInput
          label="Post-command"
          description="Runs afterwards, also if the backup failed. $HOLDFAST_RESULT is ok or failed."
          {...bind('postCommand')}
        />
        <TextInput label="Command timeout" placeholder="10m" {...bind('commandTimeout')} />
      </SimpleGrid>
    </Fieldset>
  );
}
