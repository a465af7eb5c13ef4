import { Checkbox, Group, NumberInput, Radio, SimpleGrid, Stack, TextInput } from '@mantine/core';
import { useState, type ChangeEvent } from 'react';
import { path } from '../../api/client';
import { touches } from '../../api/databases';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { FolderInput } from '../FolderInput';
import { go } from '../router';
import { told } from '../told';
import { useCluster } from '../useCluster';

const modes = [
  {
    value: 'block',
    label: 'Synchronous, block writes without a standby',
    description: 'A failover loses no acknowledged commit. With two members, writes stop when either fails.',
  },
  {
    value: 'continue',
    label: 'Synchronous, continue without a standby',
    description: 'While the primary is alone, it has the only copy of new commits and cannot fail over.',
  },
  {
    value: 'asynchronous',
    label: 'Asynchronous',
    description: 'Commits do not wait for a standby. A failover can lose the latest ones.',
  },
] as const;

export function CreateDatabaseDialog({ onClose }: { onClose: () => void }) {
  const members = (useCluster().data?.nodes ?? []).filter((node) => node.kind === 'member');
  const [texts, setTexts] = useState({ name: '', address: '', readAddress: '', data: '' });
  const [port, setPort] = useState<string | number>(5432);
  const [nodes, setNodes] = useState<string[]>([]);
  const [mode, setMode] = useState<(typeof modes)[number]['value']>('block');
  const create = useChange('POST /replicated-databases', touches);

  const field = (key: keyof typeof texts) => ({
    value: texts[key],
    spellCheck: false,
    onChange: (event: ChangeEvent<HTMLInputElement>) => setTexts({ ...texts, [key]: event.currentTarget.value.trim() }),
  });
  const submit = async () => {
    const answer = await create.mutateAsync({
      body: {
        name: texts.name,
        nodes,
        address: texts.address || null,
        readAddress: texts.readAddress || null,
        data: texts.data || null,
        port: port === '' ? null : Number(port),
        settings: mode === 'asynchronous' ? { replication: mode } : { onStandbyLoss: mode },
      },
    });
    if (told(answer, `Database ${texts.name} is being created.`)) go(path`/databases/${texts.name}`);
  };

  return (
    <ConfirmDialog title="New database" verb="Create" onConfirm={submit} onClose={onClose}>
      <SimpleGrid cols={{ base: 1, xs: 2 }}>
        <TextInput label="Name" placeholder="orders" required data-autofocus {...field('name')} />
        <NumberInput label="Port" hideControls allowDecimal={false} value={port} onChange={setPort} />
        <TextInput label="Primary address (optional)" placeholder="10.0.0.101/24" {...field('address')} />
        <TextInput label="Read-only address (optional)" placeholder="10.0.0.102/24" {...field('readAddress')} />
      </SimpleGrid>
      <FolderInput
        label="Data directory (optional)"
        placeholder={`/var/lib/postgresql/holdfast/${texts.name || 'NAME'}`}
        node={nodes[0]}
        value={texts.data}
        onChange={(data) => setTexts({ ...texts, data: data.trim() })}
      />
      <Checkbox.Group
        label="Members"
        description="At least two. Each needs PostgreSQL installed."
        value={nodes}
        onChange={setNodes}
      >
        <Group gap="md" mt={6}>
          {members.map((node) => (
            <Checkbox key={node.name} value={node.name} label={node.name} />
          ))}
        </Group>
      </Checkbox.Group>
      <Radio.Group label="Replication" value={mode} onChange={(value) => setMode(value as typeof mode)}>
        <Stack gap={8} mt={6}>
          {modes.map((one) => (
            <Radio key={one.value} {...one} />
          ))}
        </Stack>
      </Radio.Group>
    </ConfirmDialog>
  );
}
