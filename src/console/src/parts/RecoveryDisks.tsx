import { Button, Checkbox, Group, Select, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../api/acts';
import { useChange } from '../api/hooks';
import type { Recovery } from '../api/management';
import { Act } from './Act';
import { ConfirmDialog } from './ConfirmDialog';
import { Panel } from './Panel';
import { told } from './told';

const touches = ['/recoveries'];
const mirrors = 'POST /recoveries/{recovery}/mirror';

/** The ways to keep the changes of a disk: a backup, or a mirror to a real disk. */
export function RecoveryDisks({ recovery }: { recovery: Recovery }) {
  const overlays = recovery.status?.disks?.filter((one) => one.hasOverlay).map((one) => one.number) ?? [];
  const [chosen, setChosen] = useState(0);
  const [mirroring, setMirroring] = useState(false);
  const shared = { params: { recovery: recovery.id }, touches };
  const progress = recovery.status?.progress;
  const disk = overlays.includes(chosen) ? chosen : overlays[0];
  if (disk === undefined) return null;
  return (
    <Panel title="Keep the changes">
      <Stack gap="sm">
        <Text size="sm">Save a disk as a new snapshot, or move it to a device or file while it is in use.</Text>
        <Group gap="xs" align="end">
          <Select
            label={recovery.kind === 'iscsi' ? 'LUN' : 'Disk'}
            w={90}
            allowDeselect={false}
            data={overlays.map(String)}
            value={String(disk)}
            onChange={(value) => setChosen(Number(value))}
          />
          <Act
            needs="POST /recoveries/{recovery}/backup"
            body={{ disk }}
            disabled={recovery.backup?.state === 'running'}
            {...shared}
          >
            Back up
          </Act>
          <Button variant="default" onClick={() => setMirroring(true)}>
            Mirror…
          </Button>
          {progress && (
            <>
              <Act
                needs="POST /recoveries/{recovery}/mirror/finish"
                body={{ disk }}
                disabled={!progress.isComplete}
                confirm={{
                  title: `Switch disk ${disk} of ${recovery.name} to its mirror`,
                  verb: 'Switch',
                  children: (
                    <Text size="sm">
                      From now on, the disk is read from and written to the target of the mirror only. You cannot switch
                      back to its overlay.
                    </Text>
                  ),
                }}
                {...shared}
              >
                Switch to the mirror
              </Act>
              <Act needs="POST /recoveries/{recovery}/mirror/finish" body={{ disk, cancel: true }} {...shared}>
                Cancel the mirror
              </Act>
            </>
          )}
        </Group>
      </Stack>
      {mirroring && <MirrorDialog recovery={recovery} disk={disk} onClose={() => setMirroring(false)} />}
    </Panel>
  );
}

function MirrorDialog({ recovery, disk, onClose }: { recovery: Recovery; disk: number; onClose: () => void }) {
  const [target, setTarget] = useState('');
  const [overwrite, setOverwrite] = useState(false);
  const mirror = useChange(mirrors, touches);
  const secondPerson = useSecondPerson()(mirrors);
  const submit = async (reason: string) =>
    told(
      await mirror.mutateAsync({ params: { recovery: recovery.id }, body: { disk, target, overwrite }, reason }),
      'Mirror started.',
    );
  return (
    <ConfirmDialog
      title={`Mirror disk ${disk} of ${recovery.name}`}
      verb="Start mirror"
      typed={overwrite ? target : undefined}
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <TextInput
        label="Target"
        required
        description={`A device or file on ${recovery.node}.`}
        spellCheck={false}
        value={target}
        onChange={(event) => setTarget(event.currentTarget.value)}
      />
      <Checkbox
        label="Overwrite the data on the target"
        checked={overwrite}
        onChange={(event) => setOverwrite(event.currentTarget.checked)}
      />
    </ConfirmDialog>
  );
}
