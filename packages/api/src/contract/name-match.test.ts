import { expect, test } from 'vitest'
import { foldText } from './name-match.ts'

test.each([
  ['José Müller', 'jose muller'],
  ['Bjørn Weiß', 'bjorn weiss'],
  ['Κατερίνα', 'κατερινα'],
  ['सुनील', 'सुनील'],
])('%s is found as %s', (name, typed) => expect(foldText(name)).toBe(typed))
