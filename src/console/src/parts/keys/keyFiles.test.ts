import { describe, expect, it } from 'vitest';
import { createRecoveryKey, readPemFile, readRecoveryKey } from './keyFiles';

describe('key files', () => {
  it('derives the same fingerprint from a saved copy, and only the public half', async () => {
    const { fingerprint, text } = await createRecoveryKey();

    const key = await readRecoveryKey(await readPemFile(new File([`\uFEFF${text.replace(/\n/g, '\r\n')}`], 'a.key')));

    expect(key.fingerprint).toBe(fingerprint);
    expect(fingerprint).toMatch(/^[0-9a-f]{32}$/);
    expect(key.publicKey).toMatch(/^-----BEGIN PUBLIC KEY-----\n[^-]{120,130}-----END PUBLIC KEY-----\n$/);
  });

  it('refuses a public key, two keys and a damaged key', async () => {
    const { text } = await createRecoveryKey();
    const { publicKey } = await readRecoveryKey(text);

    await expect(readRecoveryKey(publicKey)).rejects.toThrow('one unencrypted private key');
    await expect(readRecoveryKey(text + text)).rejects.toThrow('one unencrypted private key');
    await expect(readRecoveryKey(text.replace(/\nMI.{20}/, '\n'))).rejects.toThrow('damaged');
  });

  it('refuses a binary or oversized file', async () => {
    await expect(readPemFile(new File([new Uint8Array(9)], 'a.der'))).rejects.toThrow('not in PEM format');
    await expect(readPemFile(new File([new Uint8Array(70_000)], 'a.iso'))).rejects.toThrow('64 KiB');
  });
});
