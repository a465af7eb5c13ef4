import { Button, Code, CopyButton, Group, Modal, Stack, Text } from '@mantine/core';
import { useEffect } from 'react';
import { path } from '../../api/client';
import { touches } from '../../api/databases';
import { queries, useGet } from '../../api/hooks';
import { Act } from '../Act';
import { Facts } from '../Facts';
import { ProblemNote } from '../ProblemNote';

const rotates = 'POST /replicated-databases/{role}/rotation';

export function CredentialsDialog({ role, onClose }: { role: string; onClose: () => void }) {
  const { data, error } = useGet('/replicated-databases/{role}/credentials', { role });
  // The password must not stay in the cache.
  useEffect(
    () => () =>
      queries.removeQueries({ queryKey: [path`/replicated-databases/${role}/credentials`], type: 'inactive' }),
    [role],
  );
  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>Credentials of {role}</Text>}>
      <ProblemNote error={error} />
      {data && (
        <Stack gap="sm">
          <Facts
            of={[
              ['User', <Code key="user">{data.user}</Code>],
              ['Password', <Code key="password">{data.password}</Code>],
              ['Connection', <Code key="connection">{data.connectionString}</Code>],
            ]}
          />
          <Text size="sm">
            Clients verify the server with the CA certificate. Save it and set sslrootcert to its path.
          </Text>
          <Group gap="xs">
            <Copy what="password" value={data.password} />
            <Copy what="connection string" value={data.connectionString} />
            <Copy what="CA certificate" value={data.caCertificate} />
          </Group>
          {data.isRotating && (
            <Text size="sm">
              The CA certificate now holds the old and the new CA. Give it to all clients, then finish the rotation.
            </Text>
          )}
          <Group gap="xs">
            <Act needs={rotates} params={{ role }} body={{ step: 'replicationPassword' }} touches={touches}>
              Rotate replication password
            </Act>
            <Act
              needs={rotates}
              params={{ role }}
              body={{ step: data.isRotating ? 'finishCertificates' : 'beginCertificates' }}
              touches={touches}
            >
              {data.isRotating ? 'Finish certificate rotation' : 'Begin certificate rotation'}
            </Act>
          </Group>
        </Stack>
      )}
    </Modal>
  );
}

function Copy({ what, value }: { what: string; value: string }) {
  return (
    <CopyButton value={value}>
      {({ copied, copy }) => (
        <Button variant="default" onClick={copy}>
          {copied ? 'Copied' : `Copy ${what}`}
        </Button>
      )}
    </CopyButton>
  );
}
