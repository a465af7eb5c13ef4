import { Group, Loader, Text } from '@mantine/core';
import type { UseQueryResult } from '@tanstack/react-query';
import { useSecondPerson } from '../api/acts';
import { useChange, type Change } from '../api/hooks';
import type { ChangeRoute, Input } from '../api/routes';
import { ConfirmDialog, type Confirmation } from './ConfirmDialog';
import type { LabelOf } from './fieldLabels';
import { ProblemNote } from './ProblemNote';
import { told } from './told';

interface Props<R extends ChangeRoute> extends Confirmation {
  route: R;
  /** Null while the change cannot be confirmed. */
  input: NoInfer<Input<R>> | null;
  /** From `useDryRun`. The caller shows its data. */
  preview: Pick<UseQueryResult, 'error' | 'isFetching'>;
  labelOf?: LabelOf;
  touches: string[];
  done?: string;
  then?: () => void;
  onClose: () => void;
}

/** Asks for a change that can be confirmed only once its preview has arrived. */
export function PreviewDialog<R extends ChangeRoute>(props: Props<R>) {
  const { route, input, preview, labelOf, touches, done, then, children, ...dialog } = props;
  const secondPerson = useSecondPerson()(route);
  const change = useChange(route, touches);
  const confirm = async (reason: string) => {
    if (told(await change.mutateAsync({ ...input, reason } as Change<R>), done ?? 'Done.')) then?.();
  };
  return (
    <ConfirmDialog {...dialog} secondPerson={secondPerson} disabled={!input || preview.isFetching} onConfirm={confirm}>
      {children}
      {preview.isFetching ? (
        <Group gap="xs" role="status">
          <Loader size={14} />
          <Text size="sm">Loading the preview…</Text>
        </Group>
      ) : (
        <ProblemNote error={preview.error} labelOf={labelOf} />
      )}
    </ConfirmDialog>
  );
}
