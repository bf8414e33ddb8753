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

/** Of a whole key: AGE-SECRET-KEY-1 and 58 more. */
export const recoveryKeyCharacters = 74

/** The keys in a key file, or in what somebody typed from paper: spaces, line breaks and case do not count. Checksums are not checked. */
export function recoveryKeysIn(text: string): string[] {
  const joined = text.replaceAll(/^#.*/gm, '').replaceAll(/\s/g, '').toUpperCase()
  // The length tells where a key ends and other text begins.
  return joined.match(/AGE-SECRET-KEY-1[0-9A-Z]{1,58}/g) ?? []
}
