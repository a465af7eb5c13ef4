import { List } from '@mantine/core';
import type { PolicyPreview } from '../../api/management';
import { State } from '../Badge';
import type { LabelOf } from '../fieldLabels';

/** The problems and warnings of a preview. The warnings include what retention will remove. */
export function PolicyNotes({ of, labelOf }: { of: PolicyPreview | null | undefined; labelOf?: LabelOf }) {
  const notes = [
    ...(of?.problems ?? []).map((note) => ({ ...note, state: 'problem' })),
    ...(of?.warnings ?? []).map((note) => ({ ...note, state: 'warning' })),
  ];
  if (notes.length === 0) return null;
  return (
    <List size="sm">
      {notes.map(({ state, field, message }) => (
        <List.Item key={state + field + message}>
          <State of={state} /> <b>{labelOf?.(field) ?? field}</b> {message}
        </List.Item>
      ))}
    </List>
  );
}
