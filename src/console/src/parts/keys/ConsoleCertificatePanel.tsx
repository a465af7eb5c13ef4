import { Button, Group, Modal, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useChange, useGet } from '../../api/hooks';
import { Act } from '../Act';
import { Facts } from '../Facts';
import { moment } from '../format';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';
import { PemInput } from './PemInput';

const touches = ['/console-certificate'];
const sources: Record<string, string> = {
  cluster: 'this certificate',
  'door.pem': 'its own trust/door.pem, which takes precedence',
  node: "its node certificate, from the cluster's CA",
  none: 'no TLS',
  unknown: 'unknown, because it did not respond',
};

/** The site's own TLS certificate, and what each node serves. */
export function ConsoleCertificatePanel() {
  const can = useCan();
  const { data, error } = useGet('/console-certificate', {}, 10_000);
  const [setting, setSetting] = useState(false);
  const certificate = data?.certificate;
  const served = data?.nodes.map(({ node, source, fingerprint }) => (
    <div key={node}>
      {node}:{' '}
      {source === 'cluster' && fingerprint !== certificate?.fingerprint
        ? 'an earlier certificate'
        : (sources[source] ?? source)}
    </div>
  ));
  return (
    <Panel title="Console certificate">
      <ProblemNote error={data ? null : error} />
      {data && (
        <Stack gap="sm" align="flex-start">
          {certificate ? (
            <Facts
              of={[
                ['Subject', certificate.subject],
                ['Issuer', certificate.issuer],
                ['Names', certificate.names.join(', ')],
                ['Expires', moment(certificate.expires)],
                ['SHA-256', <span className="mono">{certificate.fingerprint}</span>],
                ['Nodes serve', served],
              ]}
            />
          ) : (
            <>
              <Text size="sm">No certificate is set. Set one that browsers trust to end their warning.</Text>
              <Facts of={[['Nodes serve', served]]} />
            </>
          )}
          <Group gap="xs">
            {can('PUT /console-certificate') && (
              <Button variant="default" onClick={() => setSetting(true)}>
                {certificate ? 'Replace certificate…' : 'Set certificate…'}
              </Button>
            )}
            {certificate && (
              <Act
                needs="DELETE /console-certificate"
                touches={touches}
                confirm={{
                  title: 'Remove the console certificate',
                  verb: 'Remove',
                  danger: true,
                  children: <Text size="sm">The nodes serve their own certificates again, so browsers warn.</Text>,
                }}
              >
                Remove certificate…
              </Act>
            )}
          </Group>
          {setting && <SetCertificateDialog onClose={() => setSetting(false)} />}
        </Stack>
      )}
    </Panel>
  );
}

function SetCertificateDialog({ onClose }: { onClose: () => void }) {
  const [certificate, setCertificate] = useState<string | null>(null);
  const [privateKey, setPrivateKey] = useState<string | null>(null);
  const [name, setName] = useState('');
  const set = useChange('PUT /console-certificate', touches);
  const submit = (chain: string) =>
    set.mutate(
      { body: { certificate: chain, privateKey, name: name.trim() || null } },
      { onSuccess: (answer) => told(answer, 'The certificate is set.') && onClose() },
    );
  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>Set console certificate</Text>}>
      <Stack gap="sm">
        <PemInput
          label="Certificate file"
          description="PEM: the server's certificate, followed by its intermediate certificates."
          parse={String}
          onChange={setCertificate}
        />
        <PemInput
          label="Private key file"
          description="PEM, without a passphrase. Not needed if the certificate file includes it."
          parse={String}
          onChange={setPrivateKey}
        />
        <TextInput
          label="Host name"
          description="The name that users open. The default is the console URL's, or else the management address."
          placeholder="holdfast.example.org"
          spellCheck={false}
          value={name}
          onChange={(event) => setName(event.currentTarget.value)}
        />
        <ProblemNote error={set.error} />
        <Group justify="flex-end" gap="xs">
          <Button variant="default" onClick={onClose}>
            Cancel
          </Button>
          <Button disabled={!certificate} loading={set.isPending} onClick={() => certificate && submit(certificate)}>
            Set certificate
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}
