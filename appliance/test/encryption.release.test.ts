/** A stick with the label HF-KEY at the first start: the disk alone gives nothing away, and the machine waits for that stick. */
import { execFileSync, spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { setUpWithMessage, untilReady } from './node-over-https.ts'
import { env, makeStick } from './sticks.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 900
const text = 'the code of the gate is 4711'

test('data are encrypted for a key on a stick, grow with the disk, and open with that stick only', async () => {
  const folder = testFolder('encryption')
  {
    const disk = overlayOf(built('.raw'), join(folder, 'disk.qcow2'), 6)
    const [stick = '', other = ''] = ['key', 'other'].map((name) =>
      makeStick(join(folder, `${name}.img`), 'HF-KEY', []),
    )
    await using vm = await Vm.start({ name: 'encrypted', folder, disk, sticks: [stick], tpm: 'unused' })
    const [, file = ''] = await vm.says(/its key is (\S+) on the HF-KEY stick/, bootSeconds)
    const client = await setUpWithMessage(vm, folder, text)
    expect(vm.serial).toMatch(/Disk +encrypted/)
    const { diskTotalBytes } = JSON.parse(await client.run('status', '--json'))
    expect(diskTotalBytes).toBeGreaterThan(4e9)

    await vm.powerCut()
    const key = execFileSync('mtype', ['-i', stick, `::${file}`], { env, encoding: 'utf8' })
    expect(key).toMatch(/^[0-9a-f]{64}$/)
    // What the machine has written is in this file, not compressed.
    expect(spawnSync('grep', ['-qaF', '-e', text, '-e', key, '-e', 'Port of Kaldvik', disk]).status).toBe(1)

    await vm.powerOn({ sticks: [other] })
    await vm.says(`plug in the HF-KEY stick with the file ${file}`, bootSeconds)
    await vm.powerOn({ sticks: [stick] })
    await untilReady(vm, bootSeconds)
    expect(await client.run('tail', 'traffic', '--since', '0', '--no-follow')).toContain(text)

    await vm.says(/Type a number/, bootSeconds)
    const showLogs = async () => {
      await vm.answer('3', /Recover:/)
      await vm.answer('2', /Plug in its HF-KEY stick/)
    }
    await showLogs()
    await vm.answer('', /Started holdfast.*Press Enter to continue/s)
    await vm.unplug('usb0')
    await vm.answer('', /Type a number/)
    await showLogs()
    await vm.answer('', `No HF-KEY stick with the key ${file} was found`)
  }
  rmSync(folder, { recursive: true, force: true })
})
