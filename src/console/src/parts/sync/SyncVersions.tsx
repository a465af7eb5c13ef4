import { Button, Group, Select, Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { executed, useSecondPerson } from '../../api/acts';
import { useCan } from '../../api/features';
import { useChange, useGet } from '../../api/hooks';
import type { SyncFailureInfo, SyncInfo, SyncUndoResult } from '../../api/syncs';
import { call } from '../../api/world';
import { ConfirmDialog } from '../ConfirmDialog';
import { count, moment } from '../format';
import { Panel } from '../Panel';
import { tell } from '../toasts';
import { told } from '../told';
import { FailureList, FileList, FileName, versionColumns } from './FileList';
import { touches } from './SyncActions';
import { printable } from './syncText';

const undoes = 'POST /syncs/{sync}/undo';

interface Undo {
  endpoint: string;
  path?: string;
  since: string;
}

/** The overwritten and deleted files that one endpoint keeps. */
export function SyncVersions({ sync }: { sync: SyncInfo }) {
  const can = useCan();
  const [endpoint, setEndpoint] = useState(sync.endpoints.find((one) => !one.isSource)?.name ?? '');
  const [typed, setTyped] = useState('');
  const [path] = useDebouncedValue(typed, 400);
  const [undo, setUndo] = useState<Undo | null>(null);
  const [result, setResult] = useState<SyncUndoResult | null>(null);
  const list = useGet('/syncs/{sync}/versions', { sync: sync.name, endpoint, path, limit: 1000 });
  // The previous endpoint's rows must not be restored at this one.
  const data = list.isPlaceholderData ? undefined : list.data;
  return (
    <>
      <Group p="xs" px={14} gap="sm" align="end">
        <Select
          label="Endpoint"
          data={sync.endpoints.map((one) => one.name)}
          value={endpoint}
          allowDeselect={false}
          onChange={(value) => setEndpoint(value ?? endpoint)}
        />
        <TextInput
          label="File or directory"
          placeholder="All"
          value={typed}
          spellCheck={false}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button variant="default" loading={list.isFetching} onClick={() => void list.refetch()}>
          Refresh
        </Button>
      </Group>
      <Problems title="Problems of the restore" failures={result?.failures} total={result?.failed} />
      <Problems title="Some versions are not listed" failures={data?.failures} />
      <FileList
        label="Kept versions"
        rows={data?.versions}
        total={data?.total}
        error={list.error}
        empty={`No kept versions at ${endpoint}.`}
        columns={[
          ...versionColumns,
          {
            title: '',
            when: can(undoes),
            cell: (row) => (
              <Group gap={6} wrap="nowrap">
                <Button
                  size="compact-xs"
                  variant="default"
                  aria-label={`Restore ${printable(row.path)}`}
                  onClick={() => setUndo({ endpoint, path: row.path, since: row.time })}
                >
                  Restore…
                </Button>
                <Button
                  size="compact-xs"
                  variant="default"
                  aria-label={`Undo all since ${moment(row.time, 'seconds')}`}
                  onClick={() => setUndo({ endpoint, path: path || undefined, since: row.time })}
                >
                  Undo all since…
                </Button>
              </Group>
            ),
          },
        ]}
      />
      {undo && <UndoDialog sync={sync} undo={undo} onResult={setResult} onClose={() => setUndo(null)} />}
    </>
  );
}

function Problems({ title, failures = [], total }: { title: string; failures?: SyncFailureInfo[]; total?: number }) {
  if (failures.length === 0) return null;
  return (
    <div className="inside" role="alert">
      <Panel title={title} flush>
        <FailureList failures={failures} total={total} />
      </Panel>
    </div>
  );
}

interface DialogProps {
  sync: SyncInfo;
  undo: Undo;
  onResult: (result: SyncUndoResult | null) => void;
  onClose: () => void;
}

function UndoDialog({ sync, undo, onResult, onClose }: DialogProps) {
  const params = { sync: sync.name };
  const restore = useChange(undoes, touches);
  const secondPerson = useSecondPerson()(undoes);
  const plan = useQuery({
    queryKey: ['undo-plan', sync.name, undo],
    queryFn: async () => executed(await call(undoes, { params, body: { ...undo, dryRun: true } })),
    gcTime: 0,
    refetchOnWindowFocus: false,
  });
  const submit = async (reason: string) => {
    const answer = await restore.mutateAsync({ params, body: undo, reason });
    const result = executed(answer);
    onResult(result ?? null);
    const restored = `Restored ${count(result?.total ?? 0, 'item')} at ${undo.endpoint}.`;
    if (result?.failures.some((one) => !one.isWarning)) tell(`The restore is incomplete. ${restored}`, 'warn');
    else told(answer, restored);
  };
  const travels = sync.rule === 'multi-way' || sync.endpoints.some((one) => one.isSource && one.name === undo.endpoint);
  return (
    <ConfirmDialog
      title={`Restore at ${undo.endpoint}`}
      verb="Restore"
      typed={undo.path === undefined ? sync.name : undefined}
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <Text size="sm">
        Undoes what the sync has overwritten or deleted{' '}
        {undo.path && (
          <>
            in <FileName path={undo.path} />{' '}
          </>
        )}
        since {moment(undo.since, true)}. The restored files replace the current ones
        {travels
          ? ', and are synced to the other endpoints.'
          : '. The source can overwrite or delete them again: pause the sync first, and copy them to the source.'}
      </Text>
      <div className="panel">
        <FileList
          label="Files to restore"
          columns={versionColumns}
          rows={plan.data?.restored}
          total={plan.data?.total}
          error={plan.error}
          empty="No files to restore."
        />
      </div>
    </ConfirmDialog>
  );
}
