/** The code by which a new node is set up. */
import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { startNode, testPassword } from '../harness.ts'

const refusedWith = (code: string) => expect.objectContaining({ code })

test('the first set-up needs the code of the console; wrong ones are limited, and it happens once', async () => {
  await using node = await startNode({ setUp: false })
  const { setupCode } = node
  if (setupCode === null) throw new Error('the node printed no code')
  const right = {
    code: setupCode,
    facility: 'Mill',
    nodeName: 'mill1',
    owner: 'olga',
    password: testPassword,
  }
  const wrong = { ...right, code: '0000-0000' }

  // The code can be checked alone, and that counts against the same limit.
  const guesser = node.api()
  await expect(guesser.setup.checkCode.mutate({ code: setupCode.toLowerCase() })).resolves.toBeUndefined()
  for (let i = 0; i < 3; i++)
    await expect(guesser.setup.checkCode.mutate(wrong)).rejects.toEqual(refusedWith('wrong-code'))
  for (let i = 0; i < 2; i++)
    await expect(guesser.setup.complete.mutate(wrong)).rejects.toEqual(refusedWith('wrong-code'))
  // After too many guesses neither call tells whether the next one is right.
  for (const guess of [wrong, right]) {
    await expect(guesser.setup.checkCode.mutate(guess)).rejects.toEqual(refusedWith('locked-out'))
    await expect(guesser.setup.complete.mutate(guess)).rejects.toEqual(refusedWith('locked-out'))
  }

  // Another address is not locked out.
  const made = await node.api().setup.complete.mutate(right)
  expect(made.recoveryCodes).toHaveLength(10)
  // Regression: for a moment the node went on to serve the CA before, which people would have compared in vain.
  const { body: ca } = await node.http().call('/ca.pem', { trustNobody: true })
  expect(new X509Certificate(ca).fingerprint256).toBe(made.caFingerprint)
  expect(JSON.stringify(made)).not.toContain('"token"')
  await expect(node.api().setup.complete.mutate(right)).rejects.toEqual(refusedWith('already-set-up'))
  await expect(node.api().setup.checkCode.mutate(right)).rejects.toEqual(refusedWith('already-set-up'))
  await node.signIn('olga')
})
