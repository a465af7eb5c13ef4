import { Button, Checkbox, Group, Modal, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useChange, useGet } from '../../api/hooks';
import { Act } from '../Act';
import { Facts } from '../Facts';
import { moment } from '../format';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';
import { createRecoveryKey, readRecoveryKey, type PublicRecoveryKey } from './keyFiles';
import { PemInput } from './PemInput';

const touches = ['/recovery-key', '/coverage'];

/** The key to which manifests and machine backups seal the cluster's secrets. */
export function RecoveryKeyPanel() {
  const can = useCan();
  const { data, error } = useGet('/recovery-key');
  const [setting, setSetting] = useState(false);
  const current = data?.fingerprint ?? null;
  return (
    <Panel title="Recovery key">
      <ProblemNote error={data ? null : error} />
      {data && (
        <Stack gap="sm" align="flex-start">
          <Text size="sm">
            {current
              ? 'New manifests and machine backups are sealed to this key. Recovering a node, the storage or the site needs it.'
              : 'No key is set, so the password of a vault with a manifest or machine backup gives root access to the cluster.'}
          </Text>
          {(current !== null || data.former.length > 0) && (
            <Facts
              of={[
                ['Fingerprint', current && <span className="mono">{current}</span>],
                ['Since', data.since && moment(data.since)],
                [
                  'Former keys (older snapshots need them)',
                  data.former.length === 0
                    ? null
                    : data.former.map(({ fingerprint, since, until }) => (
                        <div key={until}>
                          <span className="mono">{fingerprint}</span>, {moment(since)} to {moment(until)}
                        </div>
                      )),
                ],
              ]}
            />
          )}
          <Group gap="xs">
            {can('PUT /recovery-key/{fingerprint}') && (
              <Button variant="default" onClick={() => setSetting(true)}>
                {current ? 'Replace recovery key…' : 'Set recovery key…'}
              </Button>
            )}
            {current && (
              <Act
                needs="DELETE /recovery-key/{fingerprint}"
                params={{ fingerprint: current }}
                touches={touches}
                confirm={{
                  title: 'Remove the recovery key',
                  verb: 'Remove',
                  danger: true,
                  children: (
                    <Text size="sm">
                      From the next backup on, the vault&apos;s password gives root access to the cluster. Keep the
                      private key: sealed snapshots still need it.
                    </Text>
                  ),
                }}
              >
                Remove recovery key…
              </Act>
            )}
          </Group>
          {setting && <SetKeyDialog replaces={current} onClose={() => setSetting(false)} />}
        </Stack>
      )}
    </Panel>
  );
}

async function downloadNewKey() {
  const { fingerprint, text } = await createRecoveryKey();
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  link.download = `holdfast-recovery-${fingerprint.slice(0, 8)}.key`;
  link.click();
  URL.revokeObjectURL(link.href);
}

// The key is read back from a file, so one whose download failed can never be set.
function SetKeyDialog({ replaces, onClose }: { replaces: string | null; onClose: () => void }) {
  const [key, setKey] = useState<PublicRecoveryKey | null>(null);
  const [saved, setSaved] = useState(false);
  const [failure, setFailure] = useState<unknown>(null);
  const set = useChange('PUT /recovery-key/{fingerprint}', touches);
  const submit = ({ fingerprint, publicKey }: PublicRecoveryKey) =>
    set.mutate(
      { params: { fingerprint }, body: { publicKey, saved, replaces } },
      {
        onSuccess: (answer) => {
          told(answer, 'The recovery key is set.');
          onClose();
        },
      },
    );
  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>Set recovery key</Text>}>
      <Stack gap="sm" align="flex-start">
        <Text size="sm">
          The private key stays in this browser and in your file. Without it, lost nodes cannot be recovered from new
          backups, and nobody can create it again.
          {replaces && ` Keep the current key ${replaces} too: older snapshots still need it.`}
        </Text>
        <Button variant="default" onClick={() => void downloadNewKey().catch(setFailure)}>
          Download a new key
        </Button>
        <PemInput
          label="Saved key file"
          description="Choose the file that you saved. Only its public half is sent."
          parse={readRecoveryKey}
          onChange={setKey}
        />
        {key && <Facts of={[['Fingerprint', <span className="mono">{key.fingerprint}</span>]]} />}
        <Checkbox
          label="The key is stored outside the cluster, apart from the vault's password"
          checked={saved}
          onChange={(event) => setSaved(event.currentTarget.checked)}
        />
        <ProblemNote error={set.error ?? failure} />
        <Group justify="flex-end" gap="xs" w="100%">
          <Button variant="default" onClick={onClose}>
            Cancel
          </Button>
          <Button disabled={!key || !saved} loading={set.isPending} onClick={() => key && submit(key)}>
            Set key
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}
