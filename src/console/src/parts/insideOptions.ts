/** How to open the file systems inside an image, as the page's address has it. */
export interface InsideQuery {
  with: string | null;
  luksKeyFile: string | null;
  imageFormat: string | null;
}

export function readInside(query: URLSearchParams): InsideQuery | null {
  return query.get('inside') === 'true'
    ? { with: query.get('with'), luksKeyFile: query.get('luksKeyFile'), imageFormat: query.get('imageFormat') }
    : null;
}

/** The query of a listing or a download. */
export function insideParameters(inside: InsideQuery | null) {
  return inside ? { inside: true, ...inside } : {};
}

/** The fields of a restore. An older node is sent no options unless some are set. */
export function insideFields(inside: InsideQuery | null) {
  if (!inside) return {};
  const insideOptions = {
    with: inside.with?.split(',').map((id) => id.trim()),
    luksKeyFiles: inside.luksKeyFile ? [inside.luksKeyFile] : undefined,
    imageFormat: inside.imageFormat ?? undefined,
  };
  return Object.values(insideOptions).some(Boolean) ? { inside: true, insideOptions } : { inside: true };
}
