import { Button, Checkbox, Group, Modal, NumberInput, Radio, SimpleGrid, Stack, Text, TextInput } from '@mantine/core';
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

/** Creates an enrollment token for new machines, or for the replacement of an existing one. */
export function EnrollDialog({ replaces, onClose }: { replaces?: FleetMachine; onClose: () => void }) {
  const [name, setName] = useState(replaces?.name ?? '');
  const [client, setClient] = useState(
    replaces?.client !== 'restic' ? 'holdfast' : replaces.os === 'windows' ? 'powershell' : 'shell',
  );
  const [restic, setRestic] = useState({ source: '', hash: '' });
  const [settings, setSettings] = useState<FleetSettings>({});
  const [isMultiUse, setMultiUse] = useState(false);
  const [count, setCount] = useState<string | number>(100);
  const [days, setDays] = useState<string | number>(7);
  const create = useChange('POST /fleet/enrollments', touches);
  const enrollment = create.data && executed(create.data);
  const submit = () => {
    const script =
      client === 'holdfast' ? {} : { restic: restic.source.trim() || null, resticSha256: restic.hash.trim() || null };
    const limits = isMultiUse ? { count: Number(count), lifetimeSeconds: Number(days) * 86_400 } : {};
    const body = { name: name.trim(), client, ...script, ...limits, ...(replaces ? { replace: true } : { settings }) };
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
        <Instructions of={enrollment} isMultiUse={isMultiUse} onClose={onClose} />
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
                label={isMultiUse ? 'Token name' : 'Name'}
                required
                data-autofocus
                spellCheck={false}
                placeholder={isMultiUse ? 'office' : 'laptop-17'}
                value={name}
                onChange={(event) => setName(event.currentTarget.value)}
              />
            )}
            {!replaces && (
              <Checkbox
                label="Enroll many machines with one token"
                description="Each is named after its host name, and never replaces an existing machine."
                checked={isMultiUse}
                onChange={(event) => setMultiUse(event.currentTarget.checked)}
              />
            )}
            {isMultiUse && (
              <SimpleGrid cols={2}>
                <NumberInput required label="Machines" min={1} allowDecimal={false} value={count} onChange={setCount} />
                <NumberInput
                  required
                  label="Valid for (days)"
                  min={1}
                  max={366}
                  allowDecimal={false}
                  value={days}
                  onChange={setDays}
                />
              </SimpleGrid>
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

function Instructions({ of, isMultiUse, onClose }: { of: FleetEnrollment; isMultiUse: boolean; onClose: () => void }) {
  const { script, scriptName } = of;
  return (
    <Stack gap="sm">
      {script && scriptName && (
        <Group gap="xs">
          <Button onClick={() => download(scriptName, script)}>Download {scriptName}</Button>
          <Text size="sm">Copy it to the machine.</Text>
        </Group>
      )}
      <Text size="sm">Run this on {isMultiUse ? 'each machine' : of.name} as root or administrator:</Text>
      <CommandText text={of.command} />
      <Text size="sm">
        The token works{isMultiUse ? '' : ' once,'} until {moment(of.expires)}. Keep it secret. It will not be shown
        again.
      </Text>
      <Group justify="flex-end">
        <Button variant="default" onClick={onClose}>
          Close
        </Button>
      </Group>
    </Stack>
  );
}
