/** Guarantee 10: a facility that has only finished set-up, with no setting changed, tells someone of its failures and can be restored. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { hookAddress } from '@holdfast/api/contract/tokens'
import { expect, test } from 'vitest'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import { done, folder } from '../integration/backup-steps.ts'
import { holdfast } from '../node-process.ts'
import { Phone } from '../pager-client.ts'

test('after set-up alone, failures ring the owner, and the recovery kit restores the first backup', async () => {
  await using node = await startNode({ setUp: false })
  const kit = await node.api().setup.complete.mutate({
    code: await eventually('the set-up code', async () => node.setupCode),
    ...{ facility: 'Kaldvik', nodeName: 'n1', owner: ownerName, password: testPassword },
    everyoneChannel: true,
  })
  // Set-up has replaced the CA.
  await node.start({ signInOwner: true })
  const { api } = node.owner
  await api.messages.post.mutate({ channel: 'everyone', text: 'Welcome' })
  await api.backups.markKeySaved.mutate()
  const first = await eventually('the first backup', async () => (await api.backups.list.query()).files[0])

  const pager = await api.pagers.add.mutate({ name: 'Phone' })
  await api.devices.approve.mutate({ id: pager.id })
  const phone = new Phone(node, pager)
  const rings = await phone.stream()
  const ringAbout = (words: string) =>
    rings.until(({ message = '', priority }) => message.includes(words) && priority === 5)

  // The owner is in neither channel. Anna does not answer in hers, and the other loses its last member.
  const anna = await node.newPerson({ name: 'anna' })
  const [ward, cellar] = [await node.newChannel([anna]), await node.newChannel([])]
  const newHook = async (name: string, channel: string) => {
    const { token } = await api.tokens.create.mutate({ name, channels: [channel], can: ['post'] })
    await api.channels.leave.mutate({ id: channel })
    return hookAddress('', channel, token)
  }
  const hook = await newHook('freezer', ward)
  await newHook('pump', cellar)
  const posted = await node.http().call(`${hook}?ack=1s`, { method: 'POST', body: 'Freezer 3 is at -2 °C' })
  expect(posted.status).toBe(200)

  // Guarantee 4: an alarm that nobody answers. Guarantee 5: a source whose alarms can no longer be delivered.
  const unanswered = await ringAbout('alarm-unanswered')
  expect((await ringAbout('program-unassigned')).message).toContain('pump')
  expect(await phone.press(unanswered)).toMatchObject({ status: 200 })

  const elsewhere = folder()
  const [kitFile, dataDir] = [join(elsewhere, 'kit.txt'), join(elsewhere, 'data')]
  writeFileSync(kitFile, [...kit.recoveryCodes, kit.caFingerprint, kit.secretBackupKey].join('\r\n'))
  const backup = join(node.dataDir, 'backups', first.file)
  await node.stop()
  done(await holdfast(['backup', 'restore', backup, '--data', dataDir, '--key-file', kitFile, '--json']))
  await using restored = await startNode({ setUp: false, dataDir })
  // The owner has forgotten her password too.
  const newPassword = 'a-new-long-password'
  await restored.api().auth.recover.mutate({ name: ownerName, code: kit.recoveryCodes[0]!, newPassword })
  const owner = await restored.signIn(ownerName, newPassword)
  const { entries } = await owner.api.messages.page.query({ channel: 'everyone' })
  expect(entries.map(({ body }) => body)).toContain('Welcome')
  expect((await owner.api.setup.state.query()).caFingerprint).toBe(kit.caFingerprint)
}, 180_000)
