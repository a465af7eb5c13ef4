import {
  Anchor,
  Breadcrumbs,
  Button,
  Group,
  Loader,
  Modal,
  NavLink,
  Stack,
  Text,
  TextInput,
  type TextInputProps,
} from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { joinPath } from '../pages/paths';
import { ProblemNote } from './ProblemNote';
import { useCluster } from './useCluster';

interface Place {
  /** The machine to browse. The default is the owner of `role`, or else the node that serves the console. */
  node?: string | null;
  role?: string | null;
  /** The account whose permissions apply. The default is the agent's. */
  user?: string | null;
}

interface Props extends Place, Omit<TextInputProps, 'value' | 'onChange' | 'role'> {
  value: string;
  onChange: (path: string) => void;
}

/** The machine on which a path of a node or role is looked up. */
export function useMachine(node?: string | null, role?: string | null): string | null {
  const cluster = useCluster().data;
  if (role) return cluster?.roles.find(({ name }) => name === role)?.owner ?? null;
  return node || cluster?.answeredBy || null;
}

/** A path that can be typed, or chosen from the directories of a machine. */
export function FolderInput({ node, role, user, value, onChange, ...input }: Props) {
  const can = useCan();
  const machine = useMachine(node, role);
  const [browsing, setBrowsing] = useState(false);
  const browse = machine !== null && can('GET /machines/{name}/directories') && !input.disabled && (
    <Button size="compact-xs" variant="default" onClick={() => setBrowsing(true)}>
      Browse…
    </Button>
  );
  return (
    <>
      <TextInput
        {...input}
        spellCheck={false}
        value={value}
        onChange={(event) => onChange(event.currentTarget.value)}
        rightSection={browse || undefined}
        rightSectionWidth={browse ? 84 : undefined}
      />
      {browsing && machine !== null && (
        <FolderDialog
          machine={machine}
          user={user}
          start={value.startsWith('/') ? value : '/'}
          onChoose={onChange}
          onClose={() => setBrowsing(false)}
        />
      )}
    </>
  );
}

interface DialogProps {
  machine: string;
  user?: string | null;
  start: string;
  onChoose: (path: string) => void;
  onClose: () => void;
}

function FolderDialog({ machine, user, start, onChoose, onClose }: DialogProps) {
  const [folder, setFolder] = useState(start);
  const { data, error, isPlaceholderData } = useGet('/machines/{name}/directories', {
    name: machine,
    path: folder,
    user: user || null,
  });
  const listing = isPlaceholderData || error ? undefined : data;
  const steps = folder.split('/').filter(Boolean);
  const crumb = (text: string, depth: number) => (
    <Anchor
      key={depth}
      component="button"
      type="button"
      size="sm"
      onClick={() => setFolder(`/${steps.slice(0, depth).join('/')}`)}
    >
      {text}
    </Anchor>
  );
  const choose = () => {
    onChoose(listing?.path ?? folder);
    onClose();
  };
  return (
    // Mantine closes every open dialog on Escape, unless the focused element has this attribute.
    <Modal
      opened
      onClose={onClose}
      onFocusCapture={(event) => event.target.setAttribute('data-mantine-stop-propagation', 'true')}
      onKeyDown={(event) => event.key === 'Escape' && onClose()}
      title={<Text fw={600}>Directories on {machine}</Text>}
    >
      <Stack gap="sm">
        <Breadcrumbs aria-label="Current directory" style={{ flexWrap: 'wrap' }}>
          {['Root', ...steps].map(crumb)}
        </Breadcrumbs>
        <div className="panel" style={{ height: 300, overflowY: 'auto' }}>
          <ProblemNote error={error} />
          {!listing && !error && <Loader m="sm" size="sm" role="status" aria-label="Loading directories" />}
          {listing?.directories.length === 0 && (
            <Text m="sm" size="sm" c="dimmed">
              No subdirectories.
            </Text>
          )}
          {listing?.directories.map((name) => (
            <NavLink
              key={name}
              component="button"
              type="button"
              py={4}
              label={`${name}/`}
              onClick={() => setFolder(joinPath(listing.path, name))}
            />
          ))}
        </div>
        {listing?.truncated && (
          <Text size="sm" c="var(--warn)">
            Only {listing.directories.length} directories are listed. To choose another, type its path.
          </Text>
        )}
        <Group justify="flex-end" gap="xs">
          <Button variant="default" onClick={onClose}>
            Cancel
          </Button>
          <Button disabled={!listing} onClick={choose}>
            Choose
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}
