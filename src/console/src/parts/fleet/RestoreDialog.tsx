import { Button, Group, List, Modal, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../../api/acts';
import { touches } from '../../api/fleet';
import { useChange } from '../../api/hooks';
import { Act } from '../Act';
import { ProblemNote } from '../ProblemNote';
import { CommandText } from './CommandText';

interface Props {
  machine: string;
  snapshot: string;
  /** The path in the snapshot, and how the machine writes it. */
  item: { path: string; name: string };
  isWindows: boolean;
  onClose: () => void;
}

/** Shows the commands for a restore, or has the machine restore at its next poll. */
export function RestoreDialog({ machine, snapshot, item, isWindows, onClose }: Props) {
  const [target, setTarget] = useState(isWindows ? 'C:\\Restored' : '/var/tmp/restored');
  const describe = useChange('POST /fleet/machines/{name}/restore-commands');
  const commands = describe.data && executed(describe.data);
  const request = {
    params: { name: machine },
    body: { snapshot, target: target.trim(), paths: item.path === '/' ? null : [item.path] },
  };
  return (
    <Modal
      opened
      size="xl"
      onClose={onClose}
      title={
        <Text fw={600}>
          Restore <bdi>{item.name}</bdi>
        </Text>
      }
    >
      <Stack gap="sm">
        <TextInput
          label={`Target directory on ${machine}`}
          spellCheck={false}
          data-autofocus
          value={target}
          onChange={(event) => {
            setTarget(event.currentTarget.value);
            describe.reset();
          }}
        />
        <Group gap="xs">
          <Button loading={describe.isPending} onClick={() => describe.mutate(request)}>
            Show commands
          </Button>
          <Act
            needs="POST /fleet/machines/{name}/restores"
            {...request}
            touches={touches}
            then={onClose}
            confirm={{
              title: `Restore on ${machine}`,
              verb: 'Restore',
              typed: machine,
              children: (
                <Text size="sm">
                  At its next poll, the machine restores to {target} and overwrites files of the same name. Its own
                  configuration must allow restores. The result is listed among its runs.
                </Text>
              ),
            }}
          >
            Restore on the machine
          </Act>
        </Group>
        <ProblemNote error={describe.error} />
        {commands && (
          <>
            <Text size="sm" fw={600}>
              On {machine}
            </Text>
            <CommandText text={commands.onMachine} />
            <Text size="sm" fw={600}>
              On a machine that replaces it
            </Text>
            <List type="ordered" size="sm" spacing={4}>
              {commands.onReplacement.map((step, i) => (
                <List.Item key={i} style={{ overflowWrap: 'anywhere' }}>
                  {step}
                </List.Item>
              ))}
            </List>
          </>
        )}
      </Stack>
    </Modal>
  );
}
