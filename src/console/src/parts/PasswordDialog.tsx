import { PasswordInput, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { Session } from '../api/management';
import { session } from '../api/session';
import { call } from '../api/world';
import { ConfirmDialog } from './ConfirmDialog';
import { differ, NewPassword, showPassword } from './NewPassword';
import { CodeInput } from './signIn/CodeInput';
import { tell } from './toasts';

/** Changes one's own password, which signs one in anew here and out everywhere else. */
export function PasswordDialog({ person: { name, recoveryCodesLeft }, onClose }: { person: Session; onClose: () => void }) {
  const [code, setCode] = useState(typeof recoveryCodesLeft === 'number' ? '' : null);
  const [password, setPassword] = useState('');
  const [own, setOwn] = useState({ first: '', second: '' });
  const change = async () => {
    if (own.first !== own.second) throw new Error('The new passwords do not match.');
    session.open(await call('POST /session', { body: { name, password, newPassword: own.first, code } }));
    tell('Password changed. Your other sessions were signed out.');
  };
  return (
    <ConfirmDialog title="Change your password" verb="Change" onConfirm={change} onClose={onClose}>
      <Stack gap="sm">
        <input type="text" name="username" autoComplete="username" value={name} readOnly hidden />
        <PasswordInput label="Current password" name="password" autoComplete="current-password" required value={password} onChange={event => setPassword(event.currentTarget.value)} visibilityToggleButtonProps={showPassword} data-autofocus />
        <NewPassword value={own} onChange={setOwn} />
        {code !== null && <CodeInput value={code} onChange={setCode} />}
        {differ(own) && <Text className="unseen" role="status">The new passwords do not match.</Text>}
      </Stack>
    </ConfirmDialog>
  );
}
