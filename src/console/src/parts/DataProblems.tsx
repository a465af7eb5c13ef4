import { Group, Stack, Text } from '@mantine/core';
import type { RoleSummary } from '../api/cluster';
import { Act } from './Act';
import { Panel } from './Panel';

/** The resources of a role whose data is missing or different. */
export function DataProblems({ role }: { role: RoleSummary }) {
  if (!role.dataProblems?.length) return null;
  return (
    <Panel title="Missing or different data">
      <Stack gap="md" style={{ overflowWrap: 'anywhere' }}>
        {role.dataProblems.map(({ resource, node, found, message, hint }) => {
          const verb = found.length > 0 ? 'Accept this data' : 'Start without the data';
          return (
            <Stack key={`${resource} ${node}`} gap="xs">
              <Text size="sm" fw={550}>
                {message}
              </Text>
              <Text size="sm">{hint}</Text>
              <Group>
                <Act
                  needs="POST /roles/{role}/resources/{resource}/accept-data"
                  params={{ role: role.name, resource }}
                  body={{ node }}
                  touches={['/cluster', '/roles']}
                  confirm={{
                    title: `${verb}?`,
                    verb,
                    typed: role.name,
                    children: <Text size="sm">{message} Clients and backups will use what is there now.</Text>,
                  }}
                >
                  {verb}…
                </Act>
              </Group>
            </Stack>
          );
        })}
      </Stack>
    </Panel>
  );
}
