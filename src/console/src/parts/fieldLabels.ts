/** Maps a field of the API, such as `mail.to[1]`, to its label in a form. */
export type LabelOf = (field: string) => string | undefined;

export function labelsFrom(labels: Record<string, string>): LabelOf {
  const known = new Map(Object.entries(labels));
  return (field) => known.get(field.replace(/\[\d+\]$/, ''));
}

/** Replaces the field that each line of a validation error starts with. */
export const withLabels = (text: string, labelOf: LabelOf): string =>
  text.replace(/^([\w.[\]-]+):? /gm, (start, field: string) => {
    const label = labelOf(field);
    return label === undefined ? start : `${label} `;
  });
