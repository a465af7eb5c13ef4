import { Button, Group, Radio, SimpleGrid, Stack, Text } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useList } from '../../api/hooks';
import { ScenarioOptions } from '../disaster/ScenarioOptions';
import { readInside } from '../insideOptions';
import { ProblemNote } from '../ProblemNote';
import { usePlace } from '../router';
import { useCluster } from '../useCluster';
import { useHomeDirectory } from '../useHomeDirectory';
import {
  defaultDraft,
  defaultTarget,
  methods,
  methodsFor,
  problemOf,
  type Backup,
  type Draft,
  type Method,
} from './draft';
import { restoreLabels, scenarioLabels } from './labels';
import { MethodFields } from './MethodFields';
import { planRestore } from './plan';
import { Preview } from './Preview';
import { FleetResult, RunResult } from './Result';
import { Step, Waiting } from './Step';
import { TargetFields } from './TargetFields';

const notAllowed = <Text size="sm">Only an administrator can start a restore.</Text>;

/** The steps after the restore point. `error` says why there is no `backup`. */
export function RestoreForm({ backup, error }: { backup: Backup | undefined; error: unknown }) {
  const { query } = usePlace();
  const [run, machine, after] = [query.get('run'), query.get('machine'), query.get('after')];
  const mayBrowse = useCan()('GET /snapshots/{id}/files');
  if (run) return <RunResult key={run} id={run} />;
  if (machine && after) return <FleetResult machine={machine} after={Number(after)} />;
  if (backup && mayBrowse)
    return <Form key={JSON.stringify([backup.kind, backup.snapshot, backup.database])} backup={backup} />;
  return (
    <Step title="How" current>
      {!mayBrowse ? notAllowed : error ? <ProblemNote error={error} /> : <Waiting>Reading the backup…</Waiting>}
    </Step>
  );
}

function preselected({ kind }: Backup, query: URLSearchParams): Partial<Draft> {
  const image = readInside(query);
  if (kind === 'image') return image ? { method: 'files', image } : {};
  return { paths: query.getAll('select') };
}

function Form({ backup }: { backup: Backup }) {
  const { query } = usePlace();
  const mayRestore = useCan()('POST /restores');
  const cluster = useCluster().data;
  const nodes =
    cluster?.nodes.filter(({ kind, state }) => kind !== 'witness' && state === 'up').map(({ name }) => name) ?? [];
  const home = useHomeDirectory();
  const [opened] = useState(Date.now);
  const [edits, setEdits] = useState(() => preselected(backup, query));
  // A shared volume is mounted on its role's present owner, which need not be the node that made the backup.
  const owner = cluster?.roles.find(({ name }) => name === backup.volumes?.[0]?.split('/')[0])?.owner;
  const node = nodes.find((name) => name === (owner ?? query.get('node') ?? backup.node)) ?? cluster?.answeredBy ?? '';
  const edited = { ...defaultDraft(backup), node, ...edits };
  const draft = { ...edited, target: edits.target ?? defaultTarget(backup, edited, opened, home) };
  const scenarios = useList(draft.method === 'volume' ? '/disaster-recovery/scenarios' : null);
  const options = scenarios.items.find(({ name }) => name === 'volume')?.options ?? [];
  const labelOf = draft.method === 'volume' ? scenarioLabels(options) : restoreLabels;
  const preview = useMutation({
    mutationFn: async (wanted: Draft) => {
      const problem = problemOf(backup, wanted);
      if (problem) throw new Error(problem);
      return planRestore(backup, wanted);
    },
  });
  const set = (change: Partial<Draft>) => {
    setEdits({ ...edits, ...change });
    preview.reset(); // A preview is valid only for the input that it was made from.
  };
  return (
    <>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setEdits({ ...edits, node: draft.node });
          preview.mutate({ ...draft, target: draft.target.trim() });
        }}
      >
        <Stack gap="md">
          <Step title="How" current>
            <Radio.Group
              label="Method"
              value={draft.method}
              onChange={(method) => set({ method: method as Method, target: undefined })}
            >
              <SimpleGrid cols={{ base: 1, sm: 2, lg: 3 }} spacing="sm" mt={6}>
                {methodsFor(backup).map((method) => (
                  <Radio key={method} value={method} {...methods[method]} />
                ))}
              </SimpleGrid>
            </Radio.Group>
            <MethodFields backup={backup} draft={draft} set={set} />
          </Step>
          <Step title="Where">
            {mayRestore ? (
              <Stack gap="sm" maw={560}>
                <ProblemNote error={scenarios.error} />
                {draft.method === 'volume' ? (
                  <ScenarioOptions
                    vault={backup.store}
                    options={options.filter(({ name }) => !['snapshot', 'as-of', 'suspect', 'undo'].includes(name))}
                    values={draft.options}
                    onChange={(options) => set({ options })}
                  />
                ) : (
                  <TargetFields backup={backup} draft={draft} set={set} nodes={nodes} />
                )}
                <Group>
                  <Button type="submit" variant={preview.data ? 'default' : 'filled'}>
                    Preview
                  </Button>
                </Group>
              </Stack>
            ) : (
              notAllowed
            )}
          </Step>
        </Stack>
      </form>
      {!preview.isIdle && (
        <Step key={preview.status} title="Preview" current>
          {preview.isPending && <Waiting>Checking what the restore would do…</Waiting>}
          <ProblemNote error={preview.error} labelOf={labelOf} />
          {preview.data && <Preview plan={preview.data} backup={backup} method={draft.method} labelOf={labelOf} />}
        </Step>
      )}
    </>
  );
}
