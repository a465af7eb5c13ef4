import { Button, CopyButton, Group, Stack, Text } from '@mantine/core';

export function RecoveryCodes({ codes, onDone }: { codes: string[]; onDone: () => void }) {
  const text = codes.join('\n');
  return (
    <Stack gap="sm">
      <Text size="sm" role="status">
        Save these recovery codes. Each signs you in once without your authenticator app. They will not be shown again.
      </Text>
      <pre className="mono" data-testid="recovery-codes" style={{ margin: 0 }}>
        {text}
      </pre>
      <Group justify="flex-end" gap="xs">
        <CopyButton value={text}>
          {({ copied, copy }) => (
            <Button variant="default" onClick={copy}>
              {copied ? 'Copied' : 'Copy'}
            </Button>
          )}
        </CopyButton>
        <Button onClick={onDone}>I have saved them</Button>
      </Group>
    </Stack>
  );
}
