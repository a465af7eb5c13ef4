import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { touches, type ReplicatedDisk } from '../../api/disks';
import { Act } from '../Act';
import { bytes } from '../format';

export function ResyncActions({ disk: { name, copies, resyncPause, resyncRate } }: { disk: ReplicatedDisk }) {
  const [rate, setRate] = useState('');
  const common = { params: { disk: name }, touches };
  const field = (
    <TextInput
      label="Most bytes per second"
      description={`It is now ${resyncRate ? bytes(resyncRate) : 'the default, 100 MiB'}. Comparisons use it too.`}
      placeholder="500MiB or default"
      value={rate}
      onChange={(event) => {
        setRate(event.currentTarget.value);
      }}
    />
  );
  return (
    <>
      {resyncPause && (
        <Act needs="POST /disks/{disk}/resume" {...common} label={`Resume the resync of ${name}`}>
          Resume resync
        </Act>
      )}
      {resyncPause !== 'requested' && copies.some((copy) => copy.state === 'outdated') && (
        <Act needs="POST /disks/{disk}/pause" {...common} label={`Pause the resync of ${name}`}>
          Pause resync
        </Act>
      )}
      <Act
        needs="POST /disks/{disk}/rate"
        {...common}
        body={{ rate }}
        label={`Resync rate of ${name}`}
        confirm={{ title: `Resync rate of ${name}`, verb: 'Save', children: field }}
      >
        Resync rate…
      </Act>
    </>
  );
}
