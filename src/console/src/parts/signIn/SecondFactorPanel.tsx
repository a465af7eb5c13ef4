import { Text } from '@mantine/core';
import { useGet } from '../../api/hooks';
import { Act } from '../Act';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';

/** Whether local users need a second factor. */
export function SecondFactorPanel() {
  const { data, error } = useGet('/second-factor');
  const verb = data?.required ? 'Make optional' : 'Require';
  const effect = data?.required
    ? 'Users who have a second factor keep it. Others can then sign in with a password alone.'
    : 'Local users without a second factor, including you, must sign in again and set one up.';
  const action = data && (
    <Act
      needs="PUT /second-factor"
      body={{ required: !data.required }}
      touches={['/second-factor']}
      confirm={{ title: 'Second factor', verb, children: <Text size="sm">{effect}</Text> }}
    >
      {verb}…
    </Act>
  );
  return (
    <Panel title="Second factor" actions={action}>
      <ProblemNote error={error} />
      {data && (
        <Text size="sm">
          A second factor is {data.required ? 'required' : 'optional'} for local users. To reset a lost one, run as root
          on a node: <span className="mono">holdfast console second-factor reset NAME</span>
        </Text>
      )}
    </Panel>
  );
}
