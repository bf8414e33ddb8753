import { durationTranslator, readDuration, unitMs } from '@holdfast/api/contract/duration'
import * as fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'

// Test files share their modules.
afterEach(() => {
  vi.doUnmock('./i18n.ts')
  vi.resetModules()
})

const count = (max: number) => fc.oneof(fc.integer({ min: 1, max: 11 }), fc.integer({ min: 1, max }))

test.each(['en', 'en-IN', 'de', 'de-CH', 'es', 'es-MX', 'fr', 'fr-CA', 'ar', 'ar-MA'])(
  'in %s, a form accepts every duration that the pages display',
  async (region) => {
    vi.resetModules()
    const locale = region.startsWith('ar') ? `${region}-u-nu-latn` : region
    vi.doMock('./i18n.ts', () => ({ i18n: { locale }, language: region.slice(0, 2) }))
    const { formatDuration, formatExactDuration, formatMs } = await import('./format.ts')
    const translate = durationTranslator(locale)
    const read = (text: string) => Math.round(readDuration(translate(text)))
    const { s, m, h, d } = unitMs
    await fc.assert(
      fc.property(count(3_000_000), fc.constantFrom(s, m, h, d), count(23), (n, unit, small) => {
        expect(read(formatExactDuration(n * unit))).toBe(n * unit)
        for (const ms of [n * d + small * h, small * h + small * m]) expect(read(formatDuration(ms))).toBe(ms)
        expect(read(formatMs(small * 100))).toBe(small * 100)
      }),
      { seed: 1 },
    )
  },
)
