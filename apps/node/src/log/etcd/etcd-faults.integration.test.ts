/** Faults that etcd 3.5 fixed after Debian 13's version, on real etcd. Decision 14 lists them. */
import { expect, test } from 'vitest'
import { commitWholeLog } from './commit-whole-log.ts'
import { EtcdError } from './errors.ts'
import { until } from './etcd-fixture.ts'
import { createMembers, retried, type TestMember } from './member-fixture.ts'

type Pair = [TestMember, TestMember]

const killAll = (members: TestMember[]) => Promise.all(members.map((member) => member.kill()))
const write = ({ client }: TestMember, key: string) => retried(`${key} is written`, () => client.put(key, ''))

async function startPair(): Promise<Pair> {
  const members = (await createMembers(2)) as Pair
  for (const member of members) member.start()
  await write(members[0], '/started')
  return members
}

test('regression: a forced start after a crash keeps the last acknowledged write, and no other member', async () => {
  const [lost, survivor] = await startPair()
  const revision = await write(lost, '/last')
  await killAll([lost, survivor])

  await commitWholeLog(survivor.options.folder)
  survivor.start({ forceNew: true })
  expect(await write(survivor, '/forced')).toBeGreaterThan(revision)
  await survivor.kill()
  survivor.start()
  const kept = await retried('it leads again', () => survivor.client.list('/last'))
  expect(kept).toMatchObject([{ modRevision: revision }])
  expect(await survivor.client.members()).toMatchObject([{ name: survivor.options.name }])
})

test('a promoted learner is a voter after a crash, after a snapshot, and as the survivor', async () => {
  const members = (await createMembers(2, '--snapshot-count=30')) as Pair
  const [first, promoted] = members
  first.start({ initialCluster: `${first.options.name}=${first.options.peerUrl}` })
  const added = await retried('it is added', () => first.client.addLearner(promoted.options.peerUrl))
  const id = added.find(({ learner }) => learner)?.id ?? ''
  promoted.start({ initialState: 'existing' })
  await until('it has started', async () => (await first.client.members()).every(({ name }) => name !== ''))
  await retried('it is promoted', () => first.client.promote(id))

  for (const writes of [0, 40]) {
    for (let n = 0; n < writes; n += 1) await write(promoted, `/${n}`)
    await killAll(members)
    for (const member of members) member.start()
    for (const { client } of members) {
      const listed = await retried('it has a leader', () => client.members())
      expect(listed).toMatchObject([{ learner: false }, { learner: false }])
    }
  }

  await killAll(members)
  await commitWholeLog(promoted.options.folder)
  promoted.start({ forceNew: true })
  await write(promoted, '/alone')
  expect(await promoted.client.members()).toMatchObject([{ id, learner: false }])
})

test('regression: a member that may be behind the leader is not defragmented', async () => {
  const [other, member] = await startPair()
  await retried('it is defragmented', () => member.client.defragment())
  await other.kill()
  await expect(member.client.defragment()).rejects.toBeInstanceOf(EtcdError)
})
