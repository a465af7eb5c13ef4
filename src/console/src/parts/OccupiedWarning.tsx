import { Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { useMachine } from './FolderInput';

/** Warns before a vault is created in a directory that is not empty. */
export function OccupiedWarning({ path: typed, node }: { path: string; node: string | null }) {
  const [path] = useDebouncedValue(typed, 400);
  const machine = useMachine(node);
  const asks = useCan()('GET /machines/{name}/directories') && machine !== null && path.startsWith('/');
  const { data, error, isPlaceholderData } = useGet(asks ? '/machines/{name}/directories' : null, {
    name: machine ?? '',
    path,
  });
  if (!data || error || isPlaceholderData || path !== typed) return null;
  if (!data.hasFiles && data.directories.every((name) => name === 'lost+found')) return null;
  return (
    <Text size="sm" c="var(--warn)" role="status">
      This directory is not empty, so the vault’s files would be mixed with others. Prefer a directory of its own.
    </Text>
  );
}
