import { Autocomplete, Checkbox, NativeSelect, Radio, Stack, Textarea, TextInput } from '@mantine/core';
import { InsideOptionsForm } from '../InsideOptionsForm';
import type { Draft, FieldsProps } from './draft';
import { FileBrowser } from './FileBrowser';

type FieldOf<T> = { [Name in keyof Draft]: Draft[Name] extends T ? Name : never }[keyof Draft];

const formats = [
  { value: 'qcow2', label: 'qcow2 (KVM, Proxmox)' },
  { value: 'vhdx', label: 'VHDX (Hyper-V)' },
  { value: 'vmdk', label: 'VMDK (VMware Workstation, VirtualBox)' },
  { value: 'vmdk-stream', label: 'Stream-optimized VMDK (ESXi)' },
  { value: 'raw', label: 'Raw' },
];
const firmwares = [
  { value: 'auto', label: 'Detect' },
  { value: 'bios', label: 'BIOS' },
  { value: 'uefi', label: 'UEFI' },
];
const networks = [
  { value: 'none', label: 'None (isolated)' },
  { value: 'user', label: 'Outgoing connections (NAT)' },
];
const owners = [
  { value: '', label: 'Keep the numbers, but stop if one is another account' },
  { value: 'names', label: 'Find the accounts by name' },
  { value: 'numbers', label: 'Always keep the numbers' },
];

/** The options of the chosen method. */
export function MethodFields({ backup, draft, set }: FieldsProps) {
  const { method } = draft;
  const text = (name: FieldOf<string>) => ({
    value: draft[name],
    spellCheck: false,
    onChange: (event: { currentTarget: { value: string } }) => set({ [name]: event.currentTarget.value }),
  });
  const flag = (name: FieldOf<boolean>) => ({ checked: draft[name], onChange: () => set({ [name]: !draft[name] }) });
  const fileOptions = (
    <details>
      <summary>Owners and databases</summary>
      <Stack my="xs" maw={560}>
        {backup.kind !== 'image' && <NativeSelect label="Owners" data={owners} {...text('owners')} />}
        <Checkbox
          label="A replacement for the source"
          description="A PostgreSQL among the files keeps its links and archiving. Otherwise, it is an isolated copy."
          {...flag('replaceSource')}
        />
      </Stack>
    </details>
  );
  if (method === 'files')
    return (
      <>
        {backup.kind === 'image' && (
          <InsideOptionsForm vault={backup.store} value={draft.image} onChange={(image) => set({ image, paths: [] })} />
        )}
        <FileBrowser key={JSON.stringify(draft.image)} backup={backup} draft={draft} set={set} />
        {!backup.isWindows && fileOptions}
      </>
    );
  return (
    <Stack gap="sm" maw={560}>
      {method === 'instantRestore' && !backup.database && (
        <Autocomplete
          label="Directory in the snapshot"
          description="Default: the whole snapshot."
          data={[...new Set(backup.paths)]}
          value={draft.directory}
          onChange={(directory) => set({ directory })}
        />
      )}
      {method === 'instantRestore' && !backup.database && fileOptions}
      {method === 'mount' && backup.kind === 'image' && (
        <Checkbox label="Show the files inside the image" {...flag('inside')} />
      )}
      {method === 'export' && <NativeSelect label="Format" data={formats} {...text('format')} />}
      {method === 'vm' && (
        <>
          <NativeSelect label="Firmware" data={firmwares} {...text('firmware')} />
          <TextInput label="Memory" placeholder="2G" {...text('memory')} />
          <NativeSelect
            label="Network"
            description="With a network, the copy can reach production systems."
            data={networks}
            {...text('network')}
          />
        </>
      )}
      {method === 'iscsi' && (
        <>
          {!draft.noAuth && <TextInput label="CHAP user" required {...text('chapUser')} />}
          {!draft.noAuth && (
            <TextInput
              label="CHAP secret file"
              required
              description="A file on the node."
              {...text('chapSecretFile')}
            />
          )}
          <Checkbox
            label="No authentication: anyone who reaches the node can read and write the disk"
            {...flag('noAuth')}
          />
          <TextInput
            label="Allowed initiators"
            description="Comma-separated IQNs. Default: all."
            {...text('initiators')}
          />
        </>
      )}
      {method === 'dump' && (
        <>
          <TextInput
            label="Database to dump"
            required
            description="A temporary server needs space for all databases in /var/tmp."
            {...text('only')}
          />
          <TextInput label="Tables" description="Comma-separated. Default: all." {...text('tables')} />
        </>
      )}
      {backup.database && method !== 'dump' && (
        <Radio.Group
          label="Restore as"
          value={String(draft.replaceSource)}
          onChange={(value) => set({ replaceSource: value === 'true' })}
        >
          <Radio mt={6} value="false" label="An isolated copy" description="It adds nothing to the source’s backups." />
          <Radio
            mt={6}
            value="true"
            label="A replacement for the source"
            description={
              backup.hasWal
                ? 'It continues the source’s backups. Stop the source before you start it.'
                : 'Stop the source before you start it. Then take a base backup.'
            }
          />
        </Radio.Group>
      )}
      {backup.hasBinaryLog && (
        <details>
          <summary>Replay options</summary>
          <Stack my="xs">
            <Textarea
              label="Transactions to skip"
              description="One GTID on each line. A failed restore names it."
              {...text('skipGtids')}
            />
            <Textarea
              label="Tables to skip"
              description="One DATABASE.TABLE on each line. They stay as they are in the base backup."
              {...text('skipTables')}
            />
            <Textarea
              label="Server options"
              description="One NAME=VALUE on each line, such as timezone=Europe/Berlin."
              {...text('serverOptions')}
            />
            <Checkbox
              label="Accept statements"
              description="Replays rows that were changed by statements, although the result can differ."
              checked={draft.acceptStatements}
              onChange={(event) => set({ acceptStatements: event.currentTarget.checked })}
            />
          </Stack>
        </details>
      )}
      {backup.hasWal && (
        <details>
          <summary>Diverged timelines</summary>
          <TextInput
            my="xs"
            label="Timeline"
            description="Needed only if the preview reports diverged timelines."
            inputMode="numeric"
            {...text('timeline')}
          />
          {draft.timeline && (
            <Checkbox
              label="Follow the earlier server"
              description="If the preview reports that two servers wrote this timeline."
              {...flag('earlierServer')}
            />
          )}
        </details>
      )}
    </Stack>
  );
}
