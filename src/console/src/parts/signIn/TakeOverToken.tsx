import { Text } from '@mantine/core';
import type { ApiToken } from '../../api/management';
import { Act } from '../Act';

export function TakeOverToken({ token }: { token: ApiToken }) {
  return (
    <Act
      size="compact-xs"
      needs="POST /tokens/{id}/transfer"
      label={`Take over ${token.name}`}
      params={{ id: token.id }}
      body={{}}
      touches={['/tokens']}
      confirm={{
        title: `Take over ${token.name}`,
        verb: 'Take over',
        children: (
          <Text size="sm">The token keeps its secret. It then works in your name, and ends with your access.</Text>
        ),
      }}
    >
      Take over
    </Act>
  );
}
