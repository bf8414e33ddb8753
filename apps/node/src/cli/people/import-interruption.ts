import { type PersonRow, passwordSheet } from '@holdfast/api/client/people-file'
import { signalCodes } from '../errors.ts'
import { afterOutputIsFlushed, note, print, printJson } from '../output.ts'

/** Runs an import whose generated passwords are in no file, and prints them if an error or a signal ends it early. */
export async function printingPasswordsIfInterrupted<T>(
  people: readonly PersonRow[],
  isJson: boolean,
  run: () => Promise<T>,
): Promise<T> {
  const printSheet = (): void => {
    const sheet = passwordSheet(people, false)
    note(
      'holdfast: the import was interrupted, and some people may have been added. To resume with the same passwords, save this list as a CSV file and import it.',
    )
    if (isJson) printJson({ interrupted: true, passwordSheet: sheet })
    else for (const line of sheet.trimEnd().split('\r\n')) print(line)
  }
  const onSignal = (signal: NodeJS.Signals): void => {
    printSheet()
    afterOutputIsFlushed(() => process.exit(signalCodes[signal === 'SIGINT' ? signal : 'SIGTERM']))
  }
  process.once('SIGINT', onSignal).once('SIGTERM', onSignal)
  try {
    return await run()
  } catch (error) {
    printSheet()
    throw error
  } finally {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
  }
}
