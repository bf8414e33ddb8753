import { expect, test } from 'vitest'
import { planVisits } from './other-origins.ts'

const [own, up, down] = ['https://a:7443', 'https://b:7443', 'https://c:7443']
const session = (id: string, more: object) => ({
  id,
  current: false,
  remote: '10.0.0.7',
  userAgent: 'Chrome/156.0',
  ...more,
})

test('a responding origin is visited, and at a silent one only this computer’s sessions end', async () => {
  const sessions = [
    session('own', { origin: own, current: true }),
    session('other profile', { origin: own }),
    session('command line', {}),
    session('up', { origin: up }),
    session('up, phone', { origin: up, remote: '10.0.0.8' }),
    session('down, before an update', { origin: down, userAgent: 'Chrome/155.1' }),
    session('down, other computer', { origin: down, remote: '10.0.0.8' }),
    session('down, other browser', { origin: down, userAgent: 'Firefox/140.0' }),
    session('down, linked', { origin: down, remote: 'fd00::7' }),
  ]
  const visitable = async (origins: string[]) => origins.filter((each) => each !== down)
  expect(await planVisits(sessions, { origin: own, linked: ['down, linked'], visitable })).toEqual({
    visits: [{ origin: up, sessions: ['up', 'up, phone'] }],
    ended: ['down, before an update', 'down, linked'],
  })
})
