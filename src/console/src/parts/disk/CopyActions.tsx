import { Group, Text } from '@mantine/core';
import { useState } from 'react';
import { touches, type DiskLocation, type ReplicatedDisk, type ReplicatedDiskCopy } from '../../api/disks';
import { Act } from '../Act';
import { LocationFields } from './LocationFields';

export function CopyActions({ disk, copy }: { disk: ReplicatedDisk; copy: ReplicatedDiskCopy }) {
  const { node } = copy;
  const [location, setLocation] = useState<DiskLocation>({ node, device: '' });
  const dispensable = disk.owner !== node && disk.copies.some((one) => one.node !== node && one.state === 'current');
  const common = { params: { disk: disk.name }, touches };
  const subject = `${disk.name} on ${node}`;
  const question = (verb: string) => ({ title: `${verb} ${subject}`, verb, danger: true });
  const fields = (
    <>
      <LocationFields name="New" value={location} adopted={Boolean(copy.metadata)} onChange={setLocation} />
      <Text size="sm">The new device must be blank. The disk is not redundant until it has been copied.</Text>
    </>
  );
  return (
    <Group gap="xs" wrap="nowrap">
      {dispensable && (
        <Act
          needs="POST /disks/{disk}/replace"
          {...common}
          body={{ node, with: location }}
          label={`Replace ${subject}`}
          confirm={{ ...question('Replace'), children: fields }}
        >
          Replace…
        </Act>
      )}
      {dispensable && disk.differingBytes > 0 && (
        <Act
          needs="POST /disks/{disk}/repair"
          {...common}
          body={{ node }}
          label={`Repair ${subject}`}
          confirm={{ ...question('Repair'), children: 'Its differing blocks are overwritten from the other copy.' }}
        >
          Repair…
        </Act>
      )}
      {disk.health === 'unavailable' && copy.promotionLoss && (
        <Act
          needs="POST /disks/{disk}/promote"
          {...common}
          body={{ node }}
          label={`Promote ${subject}`}
          confirm={{ ...question('Promote'), typed: disk.name, children: copy.promotionLoss }}
        >
          Promote…
        </Act>
      )}
    </Group>
  );
}
