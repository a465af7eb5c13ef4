import { NativeSelect, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { touches, type DiskLocation } from '../../api/disks';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';
import { LocationFields } from './LocationFields';

const contents = [
  { value: 'ext4', label: 'A new ext4 file system' },
  { value: 'xfs', label: 'A new XFS file system' },
  { value: 'adopt', label: 'The existing file system of the first device' },
];

export function CreateDiskDialog({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [content, setContent] = useState('ext4');
  const [first, setFirst] = useState<DiskLocation>({ node: '', device: '' });
  const [second, setSecond] = useState(first);
  const create = useChange('POST /disks', touches);
  const adopt = content === 'adopt';
  const submit = async () => {
    const copies = [first, second].map((copy) => (adopt ? copy : { ...copy, metadata: null }));
    const body = { name: name.trim(), copies, adopt, fileSystem: adopt ? null : content };
    told(await create.mutateAsync({ body }), `Disk ${body.name} was created.`);
  };
  return (
    <ConfirmDialog title="New replicated disk" verb="Create" onConfirm={submit} onClose={onClose}>
      <TextInput
        label="Name"
        placeholder="data"
        required
        data-autofocus
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
      />
      <NativeSelect
        label="Content"
        data={contents}
        value={content}
        onChange={(event) => setContent(event.currentTarget.value)}
      />
      <LocationFields name="First" value={first} adopted={adopt} onChange={setFirst} />
      <LocationFields name="Second" value={second} adopted={adopt} onChange={setSecond} />
      <Text size="sm">
        Only blank devices are overwritten. Replication is not encrypted, so give it its own network or a tunnel.
      </Text>
    </ConfirmDialog>
  );
}
