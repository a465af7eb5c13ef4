import { Button, type ButtonProps } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { useCan } from '../api/features';
import type { ChangeRoute } from '../api/routes';

interface Props extends ButtonProps {
  /** The button is hidden if this operation is unavailable. */
  needs: ChangeRoute;
  label?: string;
  dialog: (onClose: () => void) => ReactNode;
}

/** A button that opens a dialog, so that the dialog's preview is requested only then. */
export function DialogButton({ needs, label, dialog, ...button }: Props) {
  const [opened, setOpened] = useState(false);
  if (!useCan()(needs)) return null;
  return (
    <>
      <Button variant="default" aria-label={label} onClick={() => setOpened(true)} {...button} />
      {opened && dialog(() => setOpened(false))}
    </>
  );
}
