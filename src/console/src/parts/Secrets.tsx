import { Button, Group, Stack, Text, Textarea, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import { Act } from './Act';
import { DataTable } from './DataTable';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { told } from './told';

/** The sealed secrets that environment variables refer to. */
export function Secrets() {
  const can = useCan();
  const { data, error, isPending } = useGet('/secrets');
  const secrets = data?.secrets ?? [];
  return (
    <Panel title="Secrets">
      <Stack gap="sm">
        <Text size="sm">
          Refer to a secret under <code>environment</code> as <code>{'VARIABLE: { secret: NAME }'}</code>. Its value is
          encrypted and never shown again.
        </Text>
        <DataTable
          label="Secrets"
          rows={secrets}
          error={error}
          pending={isPending}
          rowKey={(row) => row.name}
          empty="No secrets."
          columns={[
            { title: 'Name', cell: (row) => row.name, look: 'tight' },
            { title: 'Used by', cell: (row) => row.usedBy.join(', ') || '–', look: 'wide' },
            { title: '', cell: (row) => row.usedBy.length === 0 && <DeleteSecret name={row.name} /> },
          ]}
        />
        {can('PUT /secrets/{name}') && <SecretForm existing={secrets.map((secret) => secret.name)} />}
      </Stack>
    </Panel>
  );
}

function DeleteSecret({ name }: { name: string }) {
  return (
    <Act
      size="compact-xs"
      needs="DELETE /secrets/{name}"
      label={`Delete secret ${name}`}
      params={{ name }}
      touches={['/secrets']}
      confirm={{ title: `Delete secret ${name}?`, verb: 'Delete', danger: true, children: 'Its value is lost.' }}
    >
      Delete…
    </Act>
  );
}

function SecretForm({ existing }: { existing: string[] }) {
  const [name, setName] = useState('');
  const [value, setValue] = useState('');
  const save = useChange('PUT /secrets/{name}', ['/secrets']);
  const submit = () =>
    save.mutate(
      { params: { name }, body: { value } },
      {
        onSuccess: (answer) => {
          told(answer, 'Secret saved.');
          setName('');
          setValue('');
        },
      },
    );
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      <Group gap="md" align="flex-end">
        <TextInput label="Secret name" value={name} onChange={(event) => setName(event.currentTarget.value)} />
        <Textarea
          w={320}
          rows={1}
          label="Secret value"
          autoComplete="off"
          spellCheck={false}
          value={value}
          onChange={(event) => setValue(event.currentTarget.value)}
        />
        <Button type="submit" variant="default" disabled={!name || !value} loading={save.isPending}>
          {existing.includes(name) ? 'Replace secret' : 'Add secret'}
        </Button>
      </Group>
      <ProblemNote error={save.error} />
    </form>
  );
}
