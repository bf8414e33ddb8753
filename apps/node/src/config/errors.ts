import { TextError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'

/** A setting, or a file that a setting names, is wrong. The message is one line: which, what is wrong, what to do. */
export class ConfigError extends TextError {
  constructor(message: Text, options?: ErrorOptions) {
    super(message, options)
    this.name = 'ConfigError'
  }
}
