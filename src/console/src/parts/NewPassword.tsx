import { PasswordInput } from '@mantine/core';

/** What the service asks of a password at least. */
const shortest = 12;

export interface Chosen {
  first: string;
  second: string;
}

export const showPassword = { 'aria-label': 'Show the password' };

/** Whether both are there and differ. */
export const differ = (chosen: Chosen) => chosen.second !== '' && chosen.first !== chosen.second;

/** A new password, typed twice. */
export function NewPassword({ value, onChange, autoFocus }: { value: Chosen; onChange: (value: Chosen) => void; autoFocus?: boolean }) {
  return (
    <>
      <PasswordInput key="first" label="New password" name="new-password" description={`At least ${shortest} characters.`} autoComplete="new-password" required minLength={shortest} value={value.first} onChange={event => onChange({ ...value, first: event.currentTarget.value })} visibilityToggleButtonProps={showPassword} autoFocus={autoFocus} />
      <PasswordInput key="second" label="Confirm password" name="new-password-again" autoComplete="new-password" required value={value.second} onChange={event => onChange({ ...value, second: event.currentTarget.value })} error={differ(value) ? 'The passwords do not match.' : undefined} visibilityToggleButtonProps={showPassword} />
    </>
  );
}
