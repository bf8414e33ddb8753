/** The `keyCode` of a key that an input method has handled. */
const inputMethodKeyCode = 229

/** Whether a key belongs to an input method. Safari ends the composition before the keydown of the confirming Enter. */
export const isInputMethodKey = (event: KeyboardEvent): boolean =>
  event.isComposing || event.keyCode === inputMethodKeyCode
