import { Button, Checkbox, Group, TagsInput, Text } from '@mantine/core';
import { executed } from '../api/acts';
import { useChange } from '../api/hooks';
import { ProblemNote } from './ProblemNote';

interface Props {
  vault: string;
  value: string[];
  onChange: (ids: string[]) => void;
}

/** An unreadable snapshot is not in the catalog, so the choices come from the dry run of a repair. */
export function DamagedSnapshots({ vault, value, onChange }: Props) {
  const search = useChange('POST /vaults/{name}/repair');
  const answer = executed(search.data);
  const ids = answer?.damagedSnapshots;
  const choices = [...new Set([...(ids ?? []), ...value])];
  return (
    <>
      <Group>
        <Button
          variant="default"
          loading={search.isPending}
          onClick={() => search.mutate({ params: { name: vault }, body: { part: 'snapshots', dryRun: true } })}
        >
          Find damaged snapshots
        </Button>
      </Group>
      <ProblemNote error={search.error} />
      {ids?.length === 0 && <Text size="sm">No snapshot is damaged.</Text>}
      {answer && !ids && (
        <TagsInput
          label="Snapshot IDs"
          description={`The vault's node is too old to list them. It reports: ${answer.found?.join('; ') || answer.reason}`}
          value={value}
          onChange={onChange}
        />
      )}
      {choices.length > 0 && (
        <Checkbox.Group label="Damaged snapshots to remove permanently (optional)" value={value} onChange={onChange}>
          {choices.map((id) => (
            <Checkbox key={id} mt={6} value={id} label={`Snapshot ${id.slice(0, 8)}`} />
          ))}
        </Checkbox.Group>
      )}
    </>
  );
}
