import { NativeSelect, Radio, TextInput } from '@mantine/core';
import { FolderInput } from '../FolderInput';
import { allowsInPlace, hasTarget, isInPlace, writesFile, type Draft, type FieldsProps } from './draft';

function describe({ method, inside }: Draft): string {
  if (method === 'files') return 'Files keep their full paths below it. You are asked before any is overwritten.';
  if (method === 'image') return 'You are asked before a device or an existing file is overwritten.';
  if (method === 'mount')
    return `Default: a new one that only root can read.${inside ? ' Elsewhere, other users can read what the permissions in the image allow.' : ''}`;
  return writesFile(method) ? 'Must not exist yet.' : 'Must be empty or not exist yet.';
}

export function TargetFields({ backup, draft, set, nodes }: FieldsProps & { nodes: string[] }) {
  const { method, node, target } = draft;
  const typed = {
    required: true,
    spellCheck: false,
    value: target,
    onChange: (event: { currentTarget: HTMLInputElement }) => set({ target: event.currentTarget.value }),
  };
  if (backup.kind === 'fleet') return <TextInput label={`Target directory on ${backup.store}`} {...typed} />;
  return (
    <>
      <NativeSelect
        label="Target node"
        required
        data={[...new Set([...nodes, node])]}
        value={node}
        onChange={(event) => set({ node: event.currentTarget.value })}
      />
      {allowsInPlace(backup, draft) && (
        <Radio.Group
          label="Restore to"
          value={String(draft.inPlace)}
          onChange={(value) => set({ inPlace: value === 'true' })}
        >
          <Radio mt={6} value="false" label="A separate directory" />
          <Radio
            mt={6}
            value="true"
            label="Original location"
            description="Files that differ are overwritten. The preview lists them."
          />
        </Radio.Group>
      )}
      {writesFile(method) && (
        <TextInput
          label={method === 'image' ? 'Target file or device' : 'Target file'}
          description={describe(draft)}
          {...typed}
        />
      )}
      {hasTarget(method) && !writesFile(method) && !isInPlace(backup, draft) && (
        <FolderInput
          label="Target directory"
          required={method !== 'mount'}
          description={describe(draft)}
          node={node}
          value={target}
          onChange={(target) => set({ target })}
        />
      )}
      {!hasTarget(method) && (
        <FolderInput
          label="State directory"
          description="It needs space for all changes. Default: a new one in /var/lib/holdfast-recoveries."
          node={node}
          value={draft.stateDirectory}
          onChange={(stateDirectory) => set({ stateDirectory })}
        />
      )}
    </>
  );
}
