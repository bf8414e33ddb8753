const base64url = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
/** 20 digits are 66 bits. */
const digits = 20

/**
 * The code that a device's user and its approver compare: the key thumbprint's hash as a big-endian number, modulo 10^20,
 * in groups of 4 digits.
 */
export function approvalCode(thumbprint: string): string {
  let value = 0n
  for (const character of thumbprint) value = value * 64n + BigInt(Math.max(0, base64url.indexOf(character)))
  // The last character of a 256-bit hash ends in 2 bits of padding.
  const code = ((value >> 2n) % 10n ** BigInt(digits)).toString().padStart(digits, '0')
  return code.replace(/\d{4}(?!$)/g, '$& ')
}
