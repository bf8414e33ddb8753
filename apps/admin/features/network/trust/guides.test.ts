import { expect, test } from 'vitest'
import { commandFor, guides, systemOf } from './guides.ts'

test.each([
  ['Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/143.0 Safari/537.36', 0, 'windows'],
  [
    'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 Version/18.0 Safari/605.1.15',
    0,
    'mac',
  ],
  [
    'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 Version/18.0 Safari/605.1.15',
    5,
    'ios',
  ],
  ['Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) AppleWebKit/605.1.15 Version/18.0', 5, 'ios'],
  [
    'Mozilla/5.0 (Linux; Android 16; Pixel 9) AppleWebKit/537.36 Chrome/143.0 Mobile Safari/537.36',
    5,
    'android',
  ],
  ['Mozilla/5.0 (X11; Fedora; Linux x86_64; rv:145.0) Gecko/20100101 Firefox/145.0', 0, 'fedora'],
  ['Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/143.0 Safari/537.36', 0, 'debian'],
])('%s with %i touch points is shown the steps for it', (agent, touchPoints, system) => {
  expect(systemOf(agent, touchPoints)).toBe(system)
})

test('regression: a second CA gets other names on Debian, where certutil refuses one that is taken', () => {
  const [programs, chromium] = guides.debian.steps
  expect(commandFor(programs.command, '3D:65:B5:EB:4C')).toContain('ca-certificates/holdfast-3d65b5eb.crt ')
  expect(commandFor(chromium.command, '3D:65:B5:EB:4C')).toContain(' -n holdfast-3d65b5eb ')
})
