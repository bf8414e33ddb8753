/** A single appliance whose disk dies comes back on another one, with a stick, a key on paper, and no shell. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { CommandLine, readConsole, setUp, untilReady, wellKnown } from './node-over-https.ts'
import { makeStick } from './sticks.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 900
const copySeconds = 600
const restoreSeconds = 1200
const pollMs = 5000

async function copied(client: CommandLine): Promise<void> {
  for (let waitedMs = 0; waitedMs < copySeconds * 1000; waitedMs += pollMs) {
    const { outside } = JSON.parse(await client.run('backup', 'status', '--json'))
    if (outside?.to === 'stick') return
    await sleep(pollMs)
  }
  throw new Error(`no backup came to the stick: ${await client.run('backup', 'status')}`)
}

test('a machine whose disk died is back with everything up to its last backup, from a stick, at the screen', async () => {
  const folder = testFolder('backup')
  {
    const stick = makeStick(join(folder, 'stick.img'), 'HF-BACKUP', [])
    const disk = overlayOf(built('.raw'), join(folder, 'first.qcow2'))
    const keyFile = join(folder, 'recovery.key')
    let ca: string
    {
      await using first = await Vm.start({ name: 'first', folder, disk, sticks: [stick] })
      const client = new CommandLine(first, join(folder, 'client'))
      const seen = await readConsole(first, bootSeconds)
      await untilReady(first, bootSeconds)
      ca = await setUp(first, seen)
      await client.login(ca)
      await client.run('channel', 'create', 'traffic', '--kind', 'group')
      await client.run('send', 'traffic', 'kept on the stick')
      await client.run('backup', 'key', 'create', '--out', keyFile)
      await client.run('backup', 'schedule', '02:30', '--stick', 'on')
      await client.run('backup', 'create')
      await copied(client)
      await first.powerCut()
    }

    await using second = await Vm.start({
      name: 'second',
      folder,
      disk: overlayOf(built('.raw'), join(folder, 'second.qcow2')),
      sticks: [stick],
    })
    await readConsole(second, bootSeconds)
    await untilReady(second, bootSeconds)
    expect(await wellKnown(second)).toMatchObject({ setUp: false })
    second.type('5')
    await second.says(/\[2\] restore from a USB stick/, bootSeconds)
    second.type('2')
    await second.says(/\[1\] Port of Kaldvik, kaldvik-1, .* UTC/, bootSeconds)
    second.type('1')
    await second.says(/Backup key/, bootSeconds)
    second.type(/AGE-SECRET-KEY-1\w+/.exec(readFileSync(keyFile, 'utf8'))?.[0] ?? '')
    await second.says(/The backup was restored\./, restoreSeconds)
    second.type('')
    await second.says(/Facility\s+Port of Kaldvik/, bootSeconds)
    const again = new CommandLine(second, join(folder, 'again'))
    await again.login(ca)
    expect(await again.run('tail', 'traffic', '--since', '0', '--no-follow')).toContain('kept on the stick')
  }
  rmSync(folder, { recursive: true, force: true })
})
