import { Button, Center, Paper, PasswordInput, Stack, Text, TextInput, Title } from '@mantine/core';
import { useEffect, useState, type FormEvent } from 'react';
import type { Enrollment } from '../../generated/api';
import type { Session } from '../api/management';
import { Problem } from '../api/problem';
import { session } from '../api/session';
import { call } from '../api/world';
import { differ, NewPassword, showPassword, type Chosen } from '../parts/NewPassword';
import { cameFromInside } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { CodeInput } from '../parts/signIn/CodeInput';
import { EnrollmentFields } from '../parts/signIn/EnrollmentFields';
import { RecoveryCodes } from '../parts/signIn/RecoveryCodes';
import { SsoButton } from '../parts/signIn/SsoButton';

/** Asks for name and password, then for what the service still needs: a new password, a code or a new second factor. Shown over the pages when a session ended in the middle of work. */
export function SignIn({ again }: { again?: Session }) {
  const [name, setName] = useState(again?.name ?? '');
  const [password, setPassword] = useState('');
  const [own, setOwn] = useState<Chosen | null>(null);
  const [code, setCode] = useState<string | null>(null);
  const [enrollment, setEnrollment] = useState<Enrollment | null>(null);
  const [newCode, setNewCode] = useState('');
  const [enrolled, setEnrolled] = useState<Session | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    if (again) return;
    document.title = 'Sign in · Holdfast';
    cameFromInside();
  }, [again]);

  const isUnderWay = own !== null || code !== null || enrollment !== null;
  const signIn = async () => {
    try {
      const opened = await call('POST /session', { body: { name, password, newPassword: own?.first ?? null, ...(code !== null && { code }), ...(enrollment && { newCode }) } });
      if (opened.recoveryCodes) setEnrolled(opened);
      else session.open(opened);
    } catch (thrown) {
      const needed = thrown instanceof Problem ? thrown.code : null;
      if (needed === 'session.password-used' && own === null) setOwn({ first: '', second: '' });
      else if (needed === 'session.code-needed' && code === null) setCode('');
      else if (needed === 'session.enrollment-needed') setEnrollment(await call('POST /session/second-factor', { body: { name, password } }));
      else {
        if (needed === 'second-factor.enrollment-expired') setEnrollment(null);
        throw thrown;
      }
    }
  };

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (own && own.first !== own.second) return;
    setBusy(true);
    setError(null);
    try {
      await signIn();
    } catch (thrown) {
      setError(thrown);
      if (code) setCode('');
      if (!isUnderWay) setPassword('');
    } finally {
      setBusy(false);
    }
  };

  if (again?.sso) return <Stack gap="sm"><Text size="sm">Sign in again to continue.</Text><SsoButton /><Button variant="default" size="sm" onClick={() => window.location.reload()}>Sign in as a local user</Button></Stack>;
  const form = enrolled?.recoveryCodes ? <RecoveryCodes codes={enrolled.recoveryCodes} onDone={() => session.open({ ...enrolled, recoveryCodes: null })} /> : (
    <form onSubmit={event => void submit(event)}>
      <Stack gap="sm">
        {again && <Text size="sm">Sign in again to continue. Your unsaved changes are preserved.</Text>}
        <TextInput label="Name" name="username" autoComplete="username" autoCapitalize="none" spellCheck={false} required value={name} onChange={event => setName(event.currentTarget.value)} readOnly={again !== undefined || isUnderWay} />
        {own === null
          ? <PasswordInput key="password" label="Password" name="password" autoComplete="current-password" required value={password} onChange={event => setPassword(event.currentTarget.value)} visibilityToggleButtonProps={showPassword} />
          : (
            <>
              <Text size="sm" role="status">You used a one-time password. Set a new password.</Text>
              <NewPassword value={own} onChange={setOwn} autoFocus />
            </>
          )}
        {code !== null && <CodeInput value={code} onChange={setCode} autoFocus />}
        {enrollment && <Text size="sm" role="status">This cluster requires a second factor.</Text>}
        {enrollment && <EnrollmentFields enrollment={enrollment} code={newCode} onCode={setNewCode} />}
        <ProblemNote error={error} />
        <Button type="submit" size="sm" loading={busy} disabled={own !== null && differ(own)}>Sign in</Button>
      </Stack>
    </form>
  );
  if (again) return form;
  return (
    <Center component="main" mih="100vh" p="md">
      <Paper withBorder p="xl" w="100%" maw={380} radius="md">
        <Stack gap="lg">
          <div>
            <Title order={1}>Holdfast</Title>
            <Text c="dimmed" size="sm">Sign in to this cluster.</Text>
          </div>
          {form}
          {!isUnderWay && <SsoButton />}
        </Stack>
      </Paper>
    </Center>
  );
}
