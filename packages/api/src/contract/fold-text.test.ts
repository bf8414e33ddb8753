import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { containing, foldText } from './fold-text.ts'

test.each([
  ['José Müller', 'jose muller'],
  ['Bjørn Weiß', 'bjorn weiss'],
  ['Łukasz Đurić, Œuvre, Sæther, Işık, İzmir, STRAẞE', 'lukasz duric, oeuvre, saether, isik, izmir, strasse'],
  ['Κατερίνα', 'κατερινα'],
  ['ΣΥΣ', 'συσ'],
  ['सुनील', 'सुनील'],
  ['٣٠٥ ۳۰۵ ३०५ ๓๐๕ ３０５', '305 305 305 305 305'],
  ['کلید', 'كليد'],
  ['تنبيـــه', 'تنبيه'],
  ['Not\u00adstrom', 'notstrom'],
])('%s is found as %s', (name, typed) => expect(foldText(name)).toBe(typed))

test.each([
  ['mueller', 'Müller', true],
  ['Müller', 'Mueller', true],
  ['muller', 'Müller', true],
  ['el', 'Samuel', true],
  ['fuel', 'full', false],
])('%s is in %s: %s', (typed, text, expected) => expect(containing(typed)(text)).toBe(expected))

test('a text is found in any case and normal form', async () => {
  const letters = fc.string({ unit: fc.constantFrom(...'aeußüÖøæıİσςΣéйكک٣がｶ \u00ad') })
  await fc.assert(
    fc.property(letters, fc.constantFrom('NFC', 'NFD', 'NFKC'), (text, form) => {
      for (const typed of [text.toUpperCase(), text.toLowerCase(), foldText(text)])
        expect(foldText(typed.normalize(form))).toBe(foldText(text))
    }),
  )
})
