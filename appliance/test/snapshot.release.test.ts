/** A hypervisor sets the machine back to a snapshot with its memory: no process starts, and no client is there to tell. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { CommandLine, readConsole, setUp, untilReady } from './node-over-https.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 900

test('a machine that is set back to a snapshot with its memory knows it by its generation id', async () => {
  const folder = testFolder('snapshot')
  {
    const disk = overlayOf(built('.raw'), join(folder, 'disk.qcow2'))
    await using vm = await Vm.start({ name: 'snapshot', folder, disk })
    const seen = await readConsole(vm, bootSeconds)
    await untilReady(vm, bootSeconds)
    const client = new CommandLine(vm, join(folder, 'client'))
    await client.login(await setUp(vm, seen))
    await client.run('channel', 'create', 'traffic', '--kind', 'group')
    await client.run('send', 'traffic', 'before the snapshot')
    await vm.snapshot('earlier')
    await client.run('send', 'traffic', 'after the snapshot')
    const status = () => client.run('status').catch((error: Error) => error.message)
    expect(await status()).not.toContain('rolled back')

    await vm.powerOn({ snapshot: 'earlier' })
    await expect.poll(status, { timeout: bootSeconds * 1000, interval: 5000 }).toContain('rolled back')
    await untilReady(vm, bootSeconds)
    const messages = await client.run('tail', 'traffic', '--since', '0', '--no-follow')
    expect(messages).toContain('before the snapshot')
    expect(messages).not.toContain('after the snapshot')
  }
  rmSync(folder, { recursive: true, force: true })
})
