import { Stack, Text } from '@mantine/core';
import type { RoleSummary } from '../api/cluster';
import { Panel } from './Panel';

/** What could keep a role's services from working after a failover, or from being fenced. */
export function ServiceProblems({ role }: { role: RoleSummary }) {
  if (!role.serviceProblems?.length) return null;
  return (
    <Panel title="Service problems">
      <Stack gap="md" style={{ overflowWrap: 'anywhere' }}>
        {role.serviceProblems.map(({ message, hint }) => (
          <Stack key={message} gap="xs">
            <Text size="sm" fw={550}>
              {message}
            </Text>
            <Text size="sm">{hint}</Text>
          </Stack>
        ))}
      </Stack>
    </Panel>
  );
}
