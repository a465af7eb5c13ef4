import { base } from '../../api/client';
import { problemOf } from '../../api/problem';
import { target, type Body } from '../../api/routes';
import { session } from '../../api/session';
import { connectionLost, readProgress } from './progress';

export const deployRoute = 'POST /hosts/{host}/deploy';

/** Deploys, without retries: a second attempt would meet the first one's rollback. */
export async function deploy(host: string, request: Body<typeof deployRoute>, onStep: (step: string) => void) {
  const { method, url } = target(deployRoute, { host });
  const response = await fetch(base + url, {
    method,
    headers: { 'Content-Type': 'application/json', 'Holdfast-Csrf': session.get().person?.csrf ?? '' },
    body: JSON.stringify(request),
    credentials: 'same-origin',
  }).catch(() => null);
  if (response === null) throw connectionLost();
  if (!response.ok || response.body === null) throw await problemOf(response);
  return readProgress(response.body, onStep);
}
