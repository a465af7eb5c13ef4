import { Button, Group, Stack, Text } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { SyncPreview, SyncTestResult } from '../../api/syncs';
import { State } from '../Badge';
import { DataTable } from '../DataTable';
import { bytes, words } from '../format';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { FailureList, FileList, FileName } from './FileList';
import { number } from './syncText';

interface Props {
  test: () => Promise<SyncTestResult>;
  preview: () => Promise<SyncPreview>;
  disabled?: boolean;
}

/** Test Connection and Preview, with their results. A new `key` discards the results. */
export function SyncTrial({ test, preview, disabled }: Props) {
  const testing = useMutation({ mutationFn: test });
  const previewing = useMutation({ mutationFn: preview });
  const busy = disabled || testing.isPending || previewing.isPending;
  return (
    <Stack gap="sm">
      <Group gap="xs">
        <Button variant="default" disabled={busy} loading={testing.isPending} onClick={() => testing.mutate()}>
          Test connection
        </Button>
        <Button variant="default" disabled={busy} loading={previewing.isPending} onClick={() => previewing.mutate()}>
          Preview changes
        </Button>
        <Text size="sm" c="dimmed">
          Neither changes any file. A preview scans every endpoint.
        </Text>
      </Group>
      <ProblemNote error={testing.error} />
      {testing.data && <TestResult result={testing.data} />}
      <ProblemNote error={previewing.error} />
      {previewing.data && <Preview preview={previewing.data} />}
    </Stack>
  );
}

function TestResult({ result }: { result: SyncTestResult }) {
  return (
    <Panel title={result.passed ? 'All checks passed' : 'Some checks failed'} flush>
      <DataTable
        label="Checks"
        rows={result.endpoints.flatMap(({ endpoint, checks }) => checks.map((check) => ({ endpoint, ...check })))}
        rowKey={(row) => `${row.endpoint}/${row.name}/${row.message}`}
        columns={[
          { title: 'Endpoint', cell: (row) => row.endpoint, look: 'tight' },
          { title: 'Check', cell: (row) => words(row.name), look: 'tight' },
          { title: 'Result', cell: (row) => <State of={row.passed ? 'passed' : 'failed'} />, look: 'tight' },
          { title: 'Details', cell: (row) => row.message, look: 'wide' },
        ]}
      />
    </Panel>
  );
}

const toneOf = (action: string) =>
  action === 'delete' ? 'bad' : action === 'update' || action === 'conflict' ? 'warn' : 'calm';

function Preview({ preview }: { preview: SyncPreview }) {
  const counts = Object.entries(preview.counts)
    .filter(([, count]) => count > 0)
    .map(([action, count]) => (
      <State key={action} of={action} text={`${words(action)}: ${number(count)}`} tone={toneOf(action)} plain />
    ));
  const size = preview.bytes > 0 && <Text size="sm">Up to {bytes(preview.bytes)} to transfer</Text>;
  return (
    <>
      {preview.held && (
        <div className="note tone-warn">The brake would hold this for confirmation. {preview.held.message}</div>
      )}
      <Panel
        title="Planned changes"
        flush
        actions={
          <>
            {counts}
            {size}
          </>
        }
      >
        <FileList
          label="Planned changes"
          rows={preview.changes}
          total={preview.total}
          empty="No files would change."
          columns={[
            {
              title: 'Action',
              cell: (row) => <State of={row.action} tone={toneOf(row.action)} plain />,
              look: 'tight',
            },
            { title: 'Endpoint', cell: (row) => row.endpoint, look: 'tight' },
            {
              title: 'File',
              look: 'wide',
              cell: (row) => (
                <>
                  {row.from && (
                    <>
                      <FileName path={row.from} /> →{' '}
                    </>
                  )}
                  <FileName path={row.path} />
                </>
              ),
            },
            { title: 'Size', cell: (row) => bytes(row.bytes), look: 'right' },
          ]}
        />
      </Panel>
      {preview.failures.length > 0 && (
        <Panel title="Problems" flush>
          <FailureList failures={preview.failures} total={preview.failedPaths + preview.warnings} />
        </Panel>
      )}
    </>
  );
}
