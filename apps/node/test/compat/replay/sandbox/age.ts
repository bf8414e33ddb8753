/** `age.ts KEY_FILE`: decrypts standard input. */
import { readFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { Decrypter } from 'age-encryption'

const decrypter = new Decrypter()
for (const line of readFileSync(process.argv[2] ?? '', 'utf8').split('\n'))
  if (line !== '' && !line.startsWith('#')) decrypter.addIdentity(line)
process.stdout.write(await decrypter.decrypt(await buffer(process.stdin)))
