/** Key files are made and read in the browser, so that a private recovery key is never sent anywhere. */

const algorithm = { name: 'ECDH', namedCurve: 'P-256' };
const maxBytes = 64 * 1024;

export interface PublicRecoveryKey {
  fingerprint: string;
  publicKey: string;
}

function toPem(label: string, der: ArrayBuffer): string {
  const lines = btoa(String.fromCharCode(...new Uint8Array(der))).match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}

async function describe(key: CryptoKey): Promise<PublicRecoveryKey> {
  const der = await crypto.subtle.exportKey('spki', key);
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', der), 0, 16);
  return {
    fingerprint: [...digest].map((byte) => byte.toString(16).padStart(2, '0')).join(''),
    publicKey: toPem('PUBLIC KEY', der),
  };
}

/** Returns a new key in the form that `holdfast recover key create` writes. */
export async function createRecoveryKey(): Promise<{ fingerprint: string; text: string }> {
  const pair = await crypto.subtle.generateKey(algorithm, true, ['deriveBits']);
  const { fingerprint } = await describe(pair.publicKey);
  const pem = toPem('PRIVATE KEY', await crypto.subtle.exportKey('pkcs8', pair.privateKey));
  return { fingerprint, text: `Holdfast recovery key ${fingerprint}\n${pem}` };
}

/** Derives the public half from the text of a private key file. */
export async function readRecoveryKey(text: string): Promise<PublicRecoveryKey> {
  const blocks = [...text.matchAll(/-----BEGIN PRIVATE KEY-----([^-]*)-----END PRIVATE KEY-----/g)];
  if (blocks.length !== 1) throw new Error('The file must contain one unencrypted private key (BEGIN PRIVATE KEY).');
  try {
    const der = Uint8Array.from(atob((blocks[0]?.[1] ?? '').replace(/\s/g, '')), (letter) => letter.charCodeAt(0));
    const key = await crypto.subtle.importKey('pkcs8', der, algorithm, true, ['deriveBits']);
    const { kty, crv, x, y } = await crypto.subtle.exportKey('jwk', key);
    return await describe(await crypto.subtle.importKey('jwk', { kty, crv, x, y }, algorithm, true, []));
  } catch (cause) {
    throw new Error('The file is damaged, or its key is not a P-256 key.', { cause });
  }
}

/** Reads a PEM file that the user has chosen, in UTF-8 or as Windows saves "Unicode". */
export async function readPemFile(file: File): Promise<string> {
  if (file.size > maxBytes) throw new Error(`${file.name} is larger than 64 KiB.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  const text = new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes);
  if (!text.includes('-----BEGIN ')) throw new Error(`${file.name} is not in PEM format.`);
  return text;
}
