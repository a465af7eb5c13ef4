import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import type { Need } from '../../api/management';
import { State } from '../Badge';
import { ConsoleLink } from '../ConsoleLink';
import { Panel } from '../Panel';
import { Hint, Message } from '../ServerText';

const mostShown = 10;

export function NeedsAttention({ needs }: { needs: Need[] }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? needs : needs.slice(0, mostShown);
  return (
    <Panel title="Needs attention" flush>
      <ul className="needs">
        {shown.map((need) => (
          <li key={need.sentence}>
            <State of={need.severity} />
            <div>
              <Text size="sm">
                <Message text={need.sentence} />
              </Text>
              <Text size="sm" c="dimmed">
                <Hint text={need.hint} />
              </Text>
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
