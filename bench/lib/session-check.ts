import { FacilityTime } from '../../apps/node/src/log/facility-time.ts'
import { createLogger } from '../../apps/node/src/platform/logger.ts'
import { SessionGuard } from '../../apps/node/src/services/identity/auth/session-guard.ts'
import { commandTypes } from '../../apps/node/src/state/commands.ts'
import { idOf, owner, TestMachine } from '../../apps/node/src/state/machine-fixture.ts'
import { TestClock } from '../../apps/node/src/trust/clock-fixture.ts'
import { DpopVerifier } from '../../apps/node/src/trust/dpop.ts'
import { newSessionToken } from '../../apps/node/src/trust/tokens.ts'

const people = 2_000
const checksPerRound = 50_000
const rounds = 7

/**
 * Microseconds of processor time that each request spends on the check of its session, at a node with thousands of them: the median of
 * the rounds.
 */
export async function sessionCheckMicros(): Promise<number> {
  const clock = new TestClock()
  using machine = new TestMachine().setUp().populate()
  const tokens = Array.from({ length: people }, newSessionToken)
  const control = (name: string, payload: unknown) => [commandTypes.control, name, owner, payload]
  machine.apply(
    tokens.flatMap(({ hash }, n) => [
      control('person.add', {
        id: idOf('p', 100 + n),
        name: `person${n}`,
        displayName: `Person ${n}`,
        role: 'member',
        kind: 'person',
        passwordHash: 'x',
        mustChange: false,
      }),
      control('session.create', {
        id: idOf('s', 100 + n),
        personId: idOf('p', 100 + n),
        tokenHash: hash,
        deviceId: null,
        userAgent: '',
        remote: '',
        expiresAt: 1e15,
      }),
    ]),
    clock.now(),
  )
  const guard = new SessionGuard({
    directory: machine.machine.directory,
    dpop: new DpopVerifier(clock, () => null),
    security: { refused: () => {} },
    clock: new FacilityTime({ clock, logger: createLogger({ level: 'silent' }) }),
  })
  const times: number[] = []
  for (let round = 0; round < rounds; round++) {
    const from = process.cpuUsage()
    for (let i = 0; i < checksPerRound; i++) {
      const { token } = tokens[(i * 7) % people]!
      await guard.authenticate(
        { token, viaCookie: false, proof: null, method: 'GET', path: '/trpc/auth.me' },
        { remote: '' },
      )
    }
    const { user, system } = process.cpuUsage(from)
    times.push((user + system) / checksPerRound)
  }
  return times.toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? 0
}
