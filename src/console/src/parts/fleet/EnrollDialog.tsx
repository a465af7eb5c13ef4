import { Button, Group, Modal, Radio, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../../api/acts';
import { touches, type FleetEnrollment, type FleetMachine, type FleetSettings } from '../../api/fleet';
import { useChange } from '../../api/hooks';
import { moment } from '../format';
import { ProblemNote } from '../ProblemNote';
import { download } from '../saveFile';
import { told } from '../told';
import { CommandText } from './CommandText';
import { SettingsFields } from './SettingsFields';

const clients = [
  { value: 'holdfast', label: 'Linux, with Holdfast' },
  { value: 'powershell', label: 'Windows, with restic' },
  { value: 'shell', label: 'macOS or another Unix, with restic' },
];

/** Creates an enrollment token for a new machine, or for the replacement of an existing one. */
export function EnrollDialog({ replaces, onClose }: { replaces?: FleetMachine; onClose: () => void }) {
  const [name, setName] = useState(replaces?.name ?? '');
  const [client, setClient] = useState(
    replaces?.client !== 'restic' ? 'holdfast' : replaces.os === 'windows' ? 'powershell' : 'shell',
  );
  const [restic, setRestic] = useState({ source: '', hash: '' });
  const [settings, setSettings] = useState<FleetSettings>({});
  const create = useChange('POST /fleet/enrollments', touches);
  const enrollment = create.data && executed(create.data);
  const submit = () => {
    const script =
      client === 'holdfast' ? {} : { restic: restic.source.trim() || null, resticSha256: restic.hash.trim() || null };
    const body = { name: name.trim(), client, ...script, ...(replaces ? { replace: true } : { settings }) };
    create.mutate(
      { body },
      {
        onSuccess: (answer) => {
          if (!executed(answer) && !told(answer, '')) onClose();
        },
      },
    );
  };
  return (
    <Modal
      opened
      size="xl"
      onClose={onClose}
      closeOnClickOutside={false}
      title={<Text fw={600}>{replaces ? `Enroll ${replaces.name} again` : 'Add a fleet machine'}</Text>}
    >
      {enrollment ? (
        <Instructions of={enrollment} onClose={onClose} />
      ) : (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            submit();
          }}
        >
          <Stack gap="sm">
            {replaces ? (
              <Text size="sm">
                The machine that uses the new token takes over this vault and can read its backups. The present
                credential then stops working.
              </Text>
            ) : (
              <TextInput
                label="Name"
                required
                data-autofocus
                spellCheck={false}
                placeholder="laptop-17"
                value={name}
                onChange={(event) => setName(event.currentTarget.value)}
              />
            )}
            <Radio.Group label="System" value={client} onChange={setClient}>
              <Stack gap={8} mt={6}>
                {clients.map((one) => (
                  <Radio key={one.value} {...one} />
                ))}
              </Stack>
            </Radio.Group>
            {client !== 'holdfast' && (
              <>
                <TextInput
                  required
                  label="Path or URL of restic"
                  description="Version 0.17 or later, as the machine reaches it."
                  spellCheck={false}
                  value={restic.source}
                  onChange={(event) => setRestic({ ...restic, source: event.currentTarget.value })}
                />
                <TextInput
                  required
                  label="SHA-256 of that file"
                  description="Each restic release lists the hashes in SHA256SUMS."
                  spellCheck={false}
                  value={restic.hash}
                  onChange={(event) => setRestic({ ...restic, hash: event.currentTarget.value })}
                />
              </>
            )}
            {!replaces && <SettingsFields value={settings} onChange={setSettings} />}
            <ProblemNote error={create.error} />
            <Group justify="flex-end" gap="xs">
              <Button variant="default" onClick={onClose}>
                Cancel
              </Button>
              <Button type="submit" loading={create.isPending}>
                Create token
              </Button>
            </Group>
          </Stack>
        </form>
      )}
    </Modal>
  );
}

function Instructions({ of, onClose }: { of: FleetEnrollment; onClose: () => void }) {
  const { script, scriptName } = of;
  return (
    <Stack gap="sm">
      {script && scriptName && (
        <Group gap="xs">
          <Button onClick={() => download(scriptName, script)}>Download {scriptName}</Button>
          <Text size="sm">Copy it to the machine.</Text>
        </Group>
      )}
      <Text size="sm">Run this on {of.name} as root or administrator:</Text>
      <CommandText text={of.command} />
      <Text size="sm">
        The token works once, until {moment(of.expires)}. Keep it secret. It will not be shown again.
      </Text>
      <Group justify="flex-end">
        <Button variant="default" onClick={onClose}>
          Close
        </Button>
      </Group>
    </Stack>
  );
}
