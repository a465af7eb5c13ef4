import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import type { Need } from '../../api/management';
import { State } from '../Badge';
import { ConsoleLink } from '../ConsoleLink';
import { ActionControl } from '../Hint';
import { LastOutputOf } from '../logs/LastOutput';
import { Panel } from '../Panel';

const mostShown = 10;
const outputLines = 3;

export function NeedsAttention({ needs }: { needs: Need[] }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? needs : needs.slice(0, mostShown);
  // Each output is polled from the nodes, so it is shown once, and not for all of a long list.
  const showsOutput = (index: number) =>
    index < mostShown && needs.findIndex(({ link }) => link === needs[index]?.link) === index;
  return (
    <Panel title="Needs attention" flush>
      <ul className="needs">
        {shown.map((need, index) => (
          <li key={need.sentence}>
            <State of={need.severity} />
            <div>
              <Text size="sm">{need.sentence}</Text>
              {need.because && <Text size="sm">Reason: {need.because}</Text>}
              <Text size="sm" c="dimmed">
                {need.hint} <ActionControl action={need.action} />
              </Text>
              {need.link && showsOutput(index) && <LastOutputOf subject={need.link} lines={outputLines} />}
            </div>
            <ConsoleLink to={need.link}>Show</ConsoleLink>
          </li>
        ))}
      </ul>
      {shown.length < needs.length && (
        <Group justify="center" p="xs">
          <Button variant="default" onClick={() => setShowsAll(true)}>
            Show all {needs.length}
          </Button>
        </Group>
      )}
    </Panel>
  );
}
