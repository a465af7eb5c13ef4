import { Text, TextInput } from '@mantine/core';
import type { Enrollment } from '../../../generated/api';

interface Props {
  enrollment: Enrollment;
  code: string;
  onCode: (code: string) => void;
}

/** A new TOTP key, and the field for the code that confirms it. */
export function EnrollmentFields({ enrollment, code, onCode }: Props) {
  return (
    <>
      <Text size="sm">Scan the QR code with an authenticator app, or enter the key.</Text>
      <img src={enrollment.qrCode} alt="QR code of the new key" style={{ alignSelf: 'center', maxWidth: '100%' }} />
      <Text size="sm" ta="center" className="mono" data-testid="totp-key" style={{ overflowWrap: 'anywhere' }}>
        {enrollment.key}
      </Text>
      <TextInput
        label="Code of the new key"
        name="new-code"
        inputMode="numeric"
        autoComplete="off"
        required
        autoFocus
        value={code}
        onChange={(event) => onCode(event.currentTarget.value)}
      />
    </>
  );
}
