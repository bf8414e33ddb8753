/** The text of a file with a facility's recovery key, as age reads it. */
export function recoveryKeyText(
  key: { secret: string; recipient: string },
  facility: string,
  createdAt: number,
): string {
  return [
    `# Backup key of ${facility.replaceAll(/\s+/g, ' ')}, created ${new Date(createdAt).toISOString()}`,
    '# Anyone who has this key and a backup can read everything. Do not keep it on a node.',
    `# public key: ${key.recipient}`,
    key.secret,
    '',
  ].join('\n')
}

/** The limit for a file that holds a key: far more than a recovery kit has. */
export const keyFileBytes = 64 * 1024

/** Of a whole key: AGE-SECRET-KEY-1 and 58 more. */
export const recoveryKeyCharacters = 74

/** Bech32 has no B, I, O or 1, so on paper these can only be their look-alikes. */
const lookAlikes: Record<string, string> = { B: '8', I: 'L', O: '0', '1': 'L' }

/**
 * The distinct keys in a key file, or in text that was typed from paper. Case, spaces, line breaks, dashes and invisible characters
 * are ignored. Checksums are not checked.
 */
export function recoveryKeysIn(text: string): string[] {
  const keys = keysIn(text.replaceAll(/^#.*/gm, ''))
  // A key file that was pasted without its line breaks is one comment.
  return keys.length > 0 ? keys : keysIn(text)
}

function keysIn(text: string): string[] {
  const joined = text
    .normalize('NFKC')
    .replaceAll(/[\s\p{Pd}\p{Cc}\p{Cf}]/gu, '')
    .toUpperCase()
  // The length tells where a key ends and other text begins.
  const found = [...joined.matchAll(/AGESECRETKEY[1IL]([0-9A-Z]{1,58})/g)]
  const keys = found.map(([, data = '']) => data.replaceAll(/[BIO1]/g, (typed) => lookAlikes[typed] ?? typed))
  return [...new Set(keys)].map((data) => `AGE-SECRET-KEY-1${data}`)
}
