import { Button, Checkbox, Group, Modal, PasswordInput, Stack, Text } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { Enrollment } from '../../../generated/api';
import { invalidate, queries } from '../../api/hooks';
import type { Session } from '../../api/management';
import { session } from '../../api/session';
import { call } from '../../api/world';
import { showPassword } from '../NewPassword';
import { ProblemNote } from '../ProblemNote';
import { tell } from '../toasts';
import { CodeInput } from './CodeInput';
import { EnrollmentFields } from './EnrollmentFields';
import { RecoveryCodes } from './RecoveryCodes';

/** Sets up, replaces or removes one's own second factor. Each is a new sign-in, which ends the other sessions. */
export function SecondFactorDialog({ person, onClose }: { person: Session; onClose: () => void }) {
  const [password, setPassword] = useState('');
  const [remove, setRemove] = useState(false);
  const [code, setCode] = useState('');
  const [enrollment, setEnrollment] = useState<Enrollment | null>(null);
  const [newCode, setNewCode] = useState('');
  const [recoveryCodes, setRecoveryCodes] = useState<string[] | null>(null);
  const hasFactor = typeof person.recoveryCodesLeft === 'number';
  const isLastStep = remove || enrollment !== null;

  const step = useMutation({
    gcTime: 0,
    mutationFn: async () => {
      const credentials = { name: person.name, password };
      if (!isLastStep) return setEnrollment(await call('POST /session/second-factor', { body: credentials }));
      const change = remove ? { removeSecondFactor: true } : { newCode };
      const opened = await call('POST /session', { body: { ...credentials, ...(hasFactor && { code }), ...change } });
      session.open({ ...opened, recoveryCodes: null });
      void invalidate(queries, '/people');
      if (opened.recoveryCodes) return setRecoveryCodes(opened.recoveryCodes);
      tell('Your second factor was removed.');
      onClose();
    },
  });

  const canClose = !step.isPending && recoveryCodes === null;
  return (
    <Modal
      opened
      onClose={canClose ? onClose : () => undefined}
      withCloseButton={canClose}
      title={<Text fw={600}>Second factor</Text>}
    >
      {recoveryCodes ? (
        <RecoveryCodes codes={recoveryCodes} onDone={onClose} />
      ) : (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            step.mutate();
          }}
        >
          <Stack gap="sm">
            <Text size="sm">
              {hasFactor
                ? `You have a second factor. Unused recovery codes: ${person.recoveryCodesLeft}. Continue to replace the key and the codes.`
                : 'With a second factor, signing in also needs a code from an authenticator app.'}
            </Text>
            {enrollment ? (
              <EnrollmentFields enrollment={enrollment} code={newCode} onCode={setNewCode} />
            ) : (
              <PasswordInput
                label="Password"
                name="password"
                autoComplete="current-password"
                required
                data-autofocus
                value={password}
                onChange={(event) => setPassword(event.currentTarget.value)}
                visibilityToggleButtonProps={showPassword}
              />
            )}
            {hasFactor && !enrollment && (
              <Checkbox
                label="Remove the second factor instead"
                checked={remove}
                onChange={(event) => setRemove(event.currentTarget.checked)}
              />
            )}
            {hasFactor && isLastStep && <CodeInput value={code} onChange={setCode} />}
            <ProblemNote error={step.error} />
            <Group justify="flex-end" gap="xs">
              <Button variant="default" disabled={!canClose} onClick={onClose}>
                Cancel
              </Button>
              <Button type="submit" loading={step.isPending}>
                {remove ? 'Remove' : enrollment ? 'Activate' : 'Continue'}
              </Button>
            </Group>
          </Stack>
        </form>
      )}
    </Modal>
  );
}
