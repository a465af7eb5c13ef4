import { Button, Group, Select, SimpleGrid, Stack, Text, TextInput } from '@mantine/core';
import { useState, type ChangeEvent } from 'react';
import { stringify } from 'yaml';
import { useCan } from '../../api/features';
import { touches } from '../../api/fleet';
import { useChange } from '../../api/hooks';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';
import { useCluster } from '../useCluster';
import { useHomeDirectory } from '../useHomeDirectory';

const role = 'fleet';

/** Explains the fleet server, and declares one on a single node. */
export function ServerSetup() {
  const cluster = useCluster().data;
  const members = cluster?.nodes.filter((node) => node.kind === 'member') ?? [];
  const [choice, setChoice] = useState<{ node?: string; path?: string; address?: string; port?: string }>({});
  const node = members.find((member) => member.name === choice.node) ?? members[0];
  const home = useHomeDirectory();
  const {
    path = home ? `${home}/holdfast-fleet` : '/srv/fleet',
    address = node?.address ?? '',
    port = '7410',
  } = choice;
  const field = (key: 'path' | 'address' | 'port', value: string) => ({
    value,
    spellCheck: false,
    onChange: (event: ChangeEvent<HTMLInputElement>) => setChoice({ ...choice, [key]: event.currentTarget.value }),
  });
  const apply = useChange('POST /apply', touches);
  // Applying would replace a role of the same name.
  const isTaken = cluster?.roles.some((other) => other.name === role);
  const canCreate = useCan()('POST /apply') && node !== undefined && !isTaken;
  const create = () => {
    const server = { type: 'fleet-server', path: path.trim(), address: address.trim(), port: port.trim() };
    const body = stringify({ roles: { [role]: { 'possible-owners': [node?.name], resources: { server } } } });
    apply.mutate({ body }, { onSuccess: (answer) => told(answer, 'The fleet server is starting.') });
  };
  return (
    <Panel title="This cluster has no fleet server">
      <Stack gap="sm" maw={820}>
        <Text size="sm">
          A fleet server backs up Linux, Windows and macOS machines that the cluster does not trust. Each machine
          connects to it over HTTPS, and can only add to and read its own vault.
        </Text>
        <Text size="sm">
          It is a resource of type <span className="mono">fleet-server</span> in a role. To let it fail over, give that
          role a shared disk and an IP address.
        </Text>
        {canCreate && (
          <>
            <SimpleGrid cols={{ base: 1, sm: 2 }}>
              <Select
                label="Node"
                data={members.map((member) => member.name)}
                value={node.name}
                allowDeselect={false}
                onChange={(name) => setChoice({ ...choice, node: name ?? undefined })}
              />
              <TextInput label="Directory for the backups (must exist)" {...field('path', path)} />
              <TextInput label="IP address of the node" {...field('address', address)} />
              <TextInput label="Port" inputMode="numeric" {...field('port', port)} />
            </SimpleGrid>
            <ProblemNote error={apply.error} />
            <Group>
              <Button loading={apply.isPending} onClick={create}>
                Create fleet server
              </Button>
            </Group>
          </>
        )}
      </Stack>
    </Panel>
  );
}
