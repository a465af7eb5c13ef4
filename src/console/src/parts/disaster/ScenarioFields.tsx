import { Select, Stack, TextInput } from '@mantine/core';
import type { ScenarioInfo } from '../../../generated/api';
import { useCluster } from '../useCluster';
import type { ScenarioDraft } from './scenarioDraft';
import { ScenarioOptions } from './ScenarioOptions';

interface Props {
  scenario: ScenarioInfo;
  vaults: string[];
  draft: ScenarioDraft;
  onChange: (draft: ScenarioDraft) => void;
}

export function ScenarioFields({ scenario, vaults, draft, onChange }: Props) {
  const nodes = useCluster().data?.nodes.filter(({ kind, state }) => kind === 'member' && state === 'up') ?? [];
  return (
    <Stack gap="sm" maw={560}>
      <Select
        label="Vault"
        required
        data={vaults}
        value={draft.vault || null}
        onChange={(vault) => onChange({ ...draft, vault: vault ?? '' })}
      />
      <ScenarioOptions
        vault={draft.vault}
        options={scenario.options}
        values={draft.options}
        onChange={(options) => onChange({ ...draft, options })}
      />
      <Select
        label="Run on"
        description="The node that keeps the recovery's journal."
        placeholder="Automatic"
        allowDeselect
        data={nodes.map(({ name }) => name)}
        value={draft.node || null}
        onChange={(node) => onChange({ ...draft, node: node ?? '' })}
      />
      <TextInput
        label="Cluster"
        description="Needed only if the vault holds manifests of several clusters."
        spellCheck={false}
        value={draft.cluster}
        onChange={(event) => onChange({ ...draft, cluster: event.currentTarget.value })}
      />
    </Stack>
  );
}
