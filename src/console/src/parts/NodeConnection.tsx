import { Button, List, Stack, Text } from '@mantine/core';
import { useChange } from '../api/hooks';
import { State } from './Badge';
import { duration, milliseconds, moment } from './format';
import { ProblemNote } from './ProblemNote';

const certificates: Record<string, string> = { node: 'Node certificate', authority: 'CA certificate', door: 'Console certificate' };

/** Tests the connection to one node, from the one that owns the management service. */
export function NodeConnection({ node }: { node: string }) {
  const test = useChange('POST /nodes/{node}/test');
  const answer = test.data;
  return (
    <Stack gap={6} mt="sm" align="flex-start">
      <Button variant="default" loading={test.isPending} onClick={() => test.mutate({ params: { node } })}>Test connection</Button>
      <div role="status">
        <ProblemNote error={test.error} />
        {answer && <Text size="sm"><State of={answer.works ? 'ok' : 'problem'} text={answer.works ? 'Connected' : 'Unreachable'} /> {answer.sentence} {answer.hint}</Text>}
        {answer?.works && (
          <List size="sm">
            <List.Item>Round trip {milliseconds(answer.roundTripMs)}; its clock is {duration(Math.abs(answer.clockAheadMs ?? 0) / 1000)} {(answer.clockAheadMs ?? 0) < 0 ? 'behind' : 'ahead'}</List.Item>
            <List.Item>Version {answer.build}{answer.etcd ? ` with etcd ${answer.etcd}` : ''}</List.Item>
            {answer.certificates.map(certificate => <List.Item key={certificate.kind}>{certificates[certificate.kind] ?? certificate.kind} is valid until {moment(certificate.expires)}{certificate.trouble ? `; renewal failed: ${certificate.trouble}` : ''}</List.Item>)}
          </List>
        )}
      </div>
    </Stack>
  );
}
