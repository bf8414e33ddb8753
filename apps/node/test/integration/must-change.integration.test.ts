/** People whose password was set by somebody else must choose their own before they can do anything. */
import { expect, test } from 'vitest'
import { testPassword } from '../harness.ts'
import { sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()
const refused = expect.objectContaining({ code: 'must-change-password' })

test('nothing but the change is allowed, over HTTP and the client protocol', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const given = `${testPassword} as given`
  await node.owner.api.people.setPassword.mutate({ id: anna.id, password: given })
  const entered = await node.signIn(anna.name, given)
  await expect(entered.api.people.list.query()).rejects.toEqual(refused)
  await expect(entered.api.channels.list.query()).rejects.toEqual(refused)
  await expect(node.connect(entered)).rejects.toThrow(/Choose your own/)
  expect(await entered.api.auth.me.query()).toMatchObject({ name: anna.name, mustChange: true })

  await entered.api.auth.changePassword.mutate({ current: given, next: `${testPassword} of my own` })
  const channel = await node.newChannel([anna])
  expect((await entered.api.channels.list.query()).rows.map(({ id }) => id)).toContain(channel)
  await node.connect(entered)
})
