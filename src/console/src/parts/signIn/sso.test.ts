import { expect, it } from 'vitest';
import { ssoLink, ssoProblem } from './sso';

it('never shows text from the address', () => {
  const problem = ssoProblem(new URLSearchParams('sso-error=Call 555-0100'));

  expect(problem).toMatchObject({ code: 'sso.failed', message: 'Single sign-on failed.' });
  expect(ssoProblem(new URLSearchParams())).toBeNull();
});

it('returns to the page without the previous error', () => {
  const query = new URLSearchParams('tab=rules&sso-error=sso.failed');

  expect(ssoLink('https://h/start', '/alerts', query)).toBe('https://h/start?return=%2Falerts%3Ftab%3Drules');
});
