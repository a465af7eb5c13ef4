import { Problem } from '../../api/problem';

const errorParameter = 'sso-error';
const seeAdministrator = "An administrator finds the reason with 'holdfast sso show'.";

const problems = new Map<string, [string, string]>([
  ['sso.no-access', ['Your account has no access to this cluster.', seeAdministrator]],
  ['sso.groups-overage', ['Your account has too many groups for the provider to send.', seeAdministrator]],
  ['sso.unavailable', ['The identity provider is unavailable.', 'Sign in as a local user, or try again later.']],
]);

/** The failure that the service reported in the address. Anyone can write an address, so its text is never shown. */
export function ssoProblem(query: URLSearchParams): Problem | null {
  const code = query.get(errorParameter);
  if (code === null) return null;
  const known = problems.get(code);
  const [message, hint] = known ?? ['Single sign-on failed.', `Try again. ${seeAdministrator}`];
  return new Problem(401, known ? code : 'sso.failed', message, message, hint);
}

/** The link that starts single sign-on and returns to the given page. */
export function ssoLink(startUrl: string, path: string, query: URLSearchParams): string {
  const kept = new URLSearchParams([...query].filter(([name]) => name !== errorParameter)).toString();
  return `${startUrl}?return=${encodeURIComponent(kept ? `${path}?${kept}` : path)}`;
}
