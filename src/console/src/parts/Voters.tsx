import { Button, Group, NativeSelect, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { ClusterStatus } from '../api/cluster';
import { useCan } from '../api/features';
import { useChange } from '../api/hooks';
import { count } from './format';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { told } from './told';

/** How many failures the cluster store survives, and the setting for the number of voters. */
export function Voters({ quorum }: { quorum: NonNullable<ClusterStatus['quorum']> }) {
  const can = useCan();
  const [chosen, setChosen] = useState<string>();
  const save = useChange('POST /cluster/voters', ['/cluster']);
  const setting = chosen ?? quorum.setting;
  const submit = () =>
    save.mutateAsync({ body: { count: setting } }).then(
      (done) => told(done, 'Number of voters saved.'),
      () => undefined,
    );
  return (
    <Panel title="Voters">
      <Stack gap="sm">
        <Text size="sm">
          {quorum.working} of {count(quorum.voters, 'voter')} working. The cluster survives{' '}
          {quorum.failuresTolerated === 0 ? 'no failure' : count(quorum.failuresTolerated, 'failure')}. {quorum.advice}
        </Text>
        {can('POST /cluster/voters') && (
          <Group gap="xs" align="end">
            <NativeSelect
              label="Number of voters"
              description="With auto, three nodes vote, or five from five eligible nodes on."
              data={[...new Set(['auto', '3', '5', '7', quorum.setting])]}
              value={setting}
              onChange={(event) => setChosen(event.currentTarget.value)}
            />
            <Button variant="default" loading={save.isPending} onClick={() => void submit()}>
              Save
            </Button>
          </Group>
        )}
        <ProblemNote error={save.error} />
      </Stack>
    </Panel>
  );
}
