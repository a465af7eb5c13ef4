import { Button, Group, Modal, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { base } from '../../api/client';
import { useCan } from '../../api/features';
import { target } from '../../api/routes';
import { useCluster } from '../useCluster';

/** Explains what a support bundle contains, and lets the browser download it. */
export function SupportBundleButton() {
  const can = useCan();
  const [opened, setOpened] = useState(false);
  const down = useCluster().data?.nodes.filter((node) => node.state !== 'up') ?? [];
  if (!can('GET /support-bundle')) return null;
  const close = () => setOpened(false);
  return (
    <>
      <Button variant="default" onClick={() => setOpened(true)}>
        Support bundle…
      </Button>
      {opened && (
        <Modal opened onClose={close} title={<Text fw={600}>Support bundle</Text>}>
          <Stack gap="sm">
            <Text size="sm">
              One file with the status, events, configuration and logs of all nodes. Its manifest.json lists anything
              that could not be collected.
            </Text>
            <Text size="sm">
              Known secrets are masked. Review it before you share it: it has names, addresses and program output.
            </Text>
            {down.length > 0 && (
              <Text size="sm" c="var(--warn)">
                Offline nodes may be missing: {down.map((node) => node.name).join(', ')}.
              </Text>
            )}
            <Group justify="end">
              <Button variant="default" onClick={close}>
                Close
              </Button>
              <Button component="a" href={base + target('GET /support-bundle').url} download="holdfast-support.tar.gz">
                Download
              </Button>
            </Group>
          </Stack>
        </Modal>
      )}
    </>
  );
}
