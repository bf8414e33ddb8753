import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ChallengeResponder } from './responder.ts'

test('an appliance refuses an HTTP-01 port that its firewall blocks', async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'holdfast-acme-'))
  mkdirSync(join(root.path, 'proc'))
  writeFileSync(join(root.path, 'proc/cmdline'), 'quiet rauc.slot=A\n')
  vi.stubEnv('HOLDFAST_MACHINE_ROOT', root.path)
  const responder = new ChallengeResponder('127.0.0.1')
  onTestFinished(() => responder.close())
  const challenges = [{ name: 'chat.example', token: 't', keyAuthorization: 't.k' }]
  await expect(responder.set({ type: 'http-01', httpPort: 8080, challenges })).rejects.toThrow(
    'firewall blocks port 8080',
  )
})
