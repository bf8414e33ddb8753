// `npm run appliance:stick -- FILE.json [--out holdfast-setup.p7s] [--backup-key-out FILE]`: a set-up file that images of these
// keys take from a stick. The text stays readable in it: it holds a password, so keep the stick as one keeps a key.
import { existsSync, mkdtempDisposableSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { installPackages, pinnedNode, root } from '../../scripts/lib/prepare.mjs'
import { run, StepError } from '../../scripts/lib/run.mjs'
import { setupSigner } from './keys.mjs'
import { tool } from './lib.mjs'

export async function main(args) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { out: { type: 'string', default: 'holdfast-setup.p7s' }, 'backup-key-out': { type: 'string' } },
  })
  const [file, ...more] = positionals
  if (!file || more.length > 0)
    throw new StepError('specify exactly 1 set-up file; see docs/operating/unattended.md')
  if (resolve(file) === resolve(values.out))
    throw new StepError(`${values.out} is the input file: choose another file with --out`)
  await installPackages()
  // Beside the input, because the output may be on the stick.
  const keyFile = resolve(values['backup-key-out'] ?? join(dirname(file), 'holdfast-recovery.key'))
  const hadKeyFile = existsSync(keyFile)
  using work = mkdtempDisposableSync(join(tmpdir(), 'holdfast-setup-'))
  const toSign = join(work.path, 'setup.json')
  // Whatever the machine would refuse is found here, and not after the way to it.
  const checked = await run(pinnedNode, [join(root, 'appliance/image/check-setup.ts'), file, toSign, keyFile])
  if (checked.status !== 0) throw new StepError(`Nothing was signed. ${checked.output.trim()}`)
  const isKeyNew = !hadKeyFile && existsSync(keyFile)
  // openssl writes into a file that is there, so nobody else can read it at any time.
  const half = `${values.out}.half`
  try {
    const signer = setupSigner()
    rmSync(half, { force: true })
    writeFileSync(half, '', { mode: 0o600, flag: 'wx' })
    await tool('openssl', [
      ...['cms', '-sign', '-nodetach', '-binary', '-outform', 'DER', '-in', toSign, '-out', half],
      ...['-signer', signer.certificate, '-inkey', signer.key],
    ])
    renameSync(half, values.out)
  } catch (error) {
    if (isKeyNew) rmSync(keyFile)
    throw error
  } finally {
    rmSync(half, { force: true })
  }
  console.log(`Signed: ${values.out}. Copy it to a stick with the label HOLDFAST.`)
  if (isKeyNew)
    console.log(
      `The backup key is in ${keyFile}. No backup can be restored without it: keep 2 copies, away from the stick and the nodes.`,
    )
}
