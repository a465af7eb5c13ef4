import { expect, it } from 'vitest';
import type { AlertRule } from '../../api/management';
import { draftOf, requestOf } from './ruleDraft';

it('saves an unedited rule as it is', () => {
  const rule: AlertRule = {
    name: 'soon',
    revision: 'r1',
    trigger: 'certificate-expiring',
    severity: 'info',
    disabled: true,
    subjects: ['certificate:a,b'],
    threshold: 100_000,
    forSeconds: 10,
    count: 2,
    withinSeconds: 100,
    escalation: [{ afterSeconds: 31, channels: ['admins', 'pager'] }],
  };

  expect(requestOf(draftOf(rule), rule)).toEqual(rule);
});

it('does not overwrite an existing rule with a new one', () => {
  expect(requestOf(draftOf(null), null).revision).toBe('none');
});
