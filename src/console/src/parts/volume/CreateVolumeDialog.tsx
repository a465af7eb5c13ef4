import { Checkbox, Group, Radio, Stack, TextInput } from '@mantine/core';
import { useState, type ChangeEvent } from 'react';
import { useChange } from '../../api/hooks';
import { touches } from '../../api/volumes';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';
import { useCluster } from '../useCluster';

const fences = [
  {
    value: '',
    label: 'Automatic',
    description: 'A reservation if the disk supports it, otherwise manual confirmation.',
  },
  { value: 'power', label: 'Power', description: "The lost node's fence device switches it off." },
  { value: 'lease', label: 'Lease only', description: 'A hung kernel or paused virtual machine can corrupt the disk.' },
];

export function CreateVolumeDialog({ onClose }: { onClose: () => void }) {
  const members = (useCluster().data?.nodes ?? []).filter((node) => node.kind === 'member');
  const [texts, setTexts] = useState({ name: '', device: '', path: '' });
  const [nodes, setNodes] = useState<string[]>([]);
  const [fence, setFence] = useState('');
  const create = useChange('POST /shared-volumes', touches);

  const field = (key: keyof typeof texts) => ({
    value: texts[key],
    required: true,
    spellCheck: false,
    onChange: (event: ChangeEvent<HTMLInputElement>) => setTexts({ ...texts, [key]: event.currentTarget.value }),
  });
  const submit = async () => {
    const [name, device, path] = [texts.name.trim(), texts.device.trim(), texts.path.trim()];
    const answer = await create.mutateAsync({ body: { name, device, path, nodes, fence: fence || null } });
    told(answer, `Shared volume ${name} was created.`);
  };

  return (
    <ConfirmDialog title="New shared volume" verb="Create" onConfirm={submit} onClose={onClose}>
      <TextInput label="Name" placeholder="data" data-autofocus {...field('name')} />
      <TextInput
        label="Device"
        description="A disk with ext4 or XFS. It is never formatted, and keeps its files."
        placeholder="/dev/mapper/data"
        {...field('device')}
      />
      <TextInput
        label="Mount point"
        description="The same on every member."
        placeholder="/srv/data"
        {...field('path')}
      />
      <Checkbox.Group
        label="Nodes that can attach the disk"
        description="Select none for all members."
        value={nodes}
        onChange={setNodes}
      >
        <Group gap="md" mt={6}>
          {members.map((node) => (
            <Checkbox key={node.name} value={node.name} label={node.name} />
          ))}
        </Group>
      </Checkbox.Group>
      <Radio.Group label="Fencing" value={fence} onChange={setFence}>
        <Stack gap={8} mt={6}>
          {fences.map((one) => (
            <Radio key={one.value} {...one} />
          ))}
        </Stack>
      </Radio.Group>
    </ConfirmDialog>
  );
}
