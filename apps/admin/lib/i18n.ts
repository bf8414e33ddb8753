/** The Lingui instance behind the `t` macro. It is active on import, so module-level constants can hold messages. */
import { setupI18n } from '@lingui/core'
import { compileMessage } from '@lingui/message-utils/compileMessage'

/** Compiled messages by their source text. Its size is limited by the number of messages in the code. */
const compiled = new Map<string, ReturnType<typeof compileMessage>>()

export const i18n = setupI18n({ locale: 'en', messages: { en: {} } }).setMessagesCompiler((message) => {
  const tokens = compiled.get(message) ?? compileMessage(message)
  compiled.set(message, tokens)
  return tokens
})
