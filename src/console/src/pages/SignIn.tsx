import { Button, Center, Paper, PasswordInput, Stack, Text, TextInput, Title } from '@mantine/core';
import { useEffect, useState, type FormEvent } from 'react';
import { Problem } from '../api/problem';
import { session } from '../api/session';
import { call } from '../api/world';
import { differ, NewPassword, showPassword, type Chosen } from '../parts/NewPassword';
import { cameFromInside } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';

/** Asks for name and password, and with a password that serves once for one's own; over the pages when a session ended in the middle of work. */
export function SignIn({ again }: { again?: string }) {
  const [name, setName] = useState(again ?? '');
  const [password, setPassword] = useState('');
  const [own, setOwn] = useState<Chosen | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [busy, setBusy] = useState(false);
  useEffect(() => {
    if (again) return;
    document.title = 'Sign in · Holdfast';
    cameFromInside();
  }, [again]);

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (own && own.first !== own.second) return;
    setBusy(true);
    setError(null);
    try {
      session.open(await call('POST /session', { body: { name, password, newPassword: own?.first ?? null } }));
    } catch (thrown) {
      if (own === null && thrown instanceof Problem && thrown.code === 'session.password-used') setOwn({ first: '', second: '' });
      else {
        setError(thrown);
        if (own === null) setPassword('');
      }
    } finally {
      setBusy(false);
    }
  };

  const form = (
    <form onSubmit={event => void submit(event)}>
      <Stack gap="sm">
        {again && <Text size="sm">Sign in again to continue. Your unsaved changes are preserved.</Text>}
        <TextInput label="Name" name="username" autoComplete="username" autoCapitalize="none" spellCheck={false} required value={name} onChange={event => setName(event.currentTarget.value)} readOnly={again !== undefined || own !== null} />
        {own === null
          ? <PasswordInput key="password" label="Password" name="password" autoComplete="current-password" required value={password} onChange={event => setPassword(event.currentTarget.value)} visibilityToggleButtonProps={showPassword} />
          : (
            <>
              <Text size="sm" role="status">You used a one-time password. Set a new password.</Text>
              <NewPassword value={own} onChange={setOwn} autoFocus />
            </>
          )}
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
        </Stack>
      </Paper>
    </Center>
  );
}
