import { useCan } from '../../api/features';
import type { InsideQuery } from '../insideOptions';
import type { Backup } from './draft';
import { downloadUrl } from './listing';

interface Props {
  backup: Backup;
  inside?: InsideQuery | null;
  path: string;
  name: string;
  isDirectory: boolean;
}

/** The browser fetches the content itself, so its size does not matter. A fleet server offers only ZIP. */
export function DownloadLinks({ backup, inside = null, path, name, isDirectory }: Props) {
  if (!useCan()('GET /snapshots/{id}/content')) return null;
  const formats = !isDirectory ? [undefined] : backup.kind === 'fleet' ? ['ZIP'] : ['ZIP', 'tar'];
  return formats.map((format) => (
    <a
      key={format ?? 'file'}
      className="button-link"
      download
      href={downloadUrl(backup, inside, path, format?.toLowerCase())}
      aria-label={format ? `Download ${name} as ${format}` : `Download ${name}`}
    >
      {format ?? 'Download'}
    </a>
  ));
}
