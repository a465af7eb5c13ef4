import { Image, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { base, path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { ProblemNote } from './ProblemNote';

/** The result of a boot verification, with the guest's screen. */
export function BootResult({ run }: { run: string }) {
  const { data, error } = useGet('/operations/{id}', { id: run });
  const [unavailable, setUnavailable] = useState<string>();
  const maySee = useCan()('GET /operations/{id}/screenshot');
  if (!data) return <ProblemNote error={error} />;
  return (
    <Stack gap="xs" mt="md" role="group" aria-label="Boot verification">
      <Text fw={600}>Boot verification {data.state === 'completed' ? 'passed' : 'failed'}</Text>
      <Text size="sm">{data.reason}</Text>
      {!maySee || unavailable === run ? (
        <Text size="sm" c="dimmed">
          {maySee ? 'The screenshot is not available.' : 'Only administrators can see the screenshot.'}
        </Text>
      ) : (
        <Image
          src={base + path`/operations/${run}/screenshot`}
          alt="The screen of the virtual machine"
          w="auto"
          maw="100%"
          style={{ alignSelf: 'start' }}
          onError={() => setUnavailable(run)}
        />
      )}
    </Stack>
  );
}
