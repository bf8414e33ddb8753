/** The uses of ssh2. Import this module lazily, because most nodes never need the library. */
import ssh2 from 'ssh2'

export const createSshClient = (): ssh2.Client => new ssh2.Client()

export function generateSshKey(): { publicKey: string; privateKey: string } {
  const { utils } = ssh2
  for (;;) {
    const pair = utils.generateKeyPairSync('ed25519', { comment: 'holdfast-backup' })
    // ssh2 can encode a key that begins with a zero byte incorrectly.
    if (!(utils.parseKey(pair.private) instanceof Error))
      return { publicKey: pair.public, privateKey: pair.private }
  }
}
