/** Recognizes the fields of a sender that hold credentials, by the words in their names. */

/**
 * With `secret`, every value is a credential. Equipment also uses "pass" for a test result, and "pin" for an input or a bolt,
 * so with these the value decides.
 */
export type Secrecy = 'none' | 'pin' | 'pass' | 'secret'

/** These occur in no harmless word, so they count anywhere in a name, as in `smspassword` or `X-Api-Key`. */
const secretPart =
  /passw(d|or|rd|$)|pass(phrase|code|key|ord)|kennwor|geheimzahl|zugangs(code|daten)|motdepasse|contrase[nñ]a|wachtwoord|l[oö]senord|credential|authori[sz]ation|(api|auth|access|secret|private)key|(auth|access|security|unlock)code/
const secretWord = /(secrets?|token|pwd|pswd?|pword)$|^pwd|^(creds?|psk|puk|jwt|senha|mdp)$/
/** Many words end in "pin", such as "spin" and drug names, so only known compounds count. */
const pinWord =
  /^(user|benutzer|admin|login|auth|api|sms|sim|card|door|access|account|device|master|new|old|my)?pin(code|number|nummer|num|no|nr)?$/
const passWord = /(pass|pw)$/
/** These are harmless before another word, as in `auth_server`. */
const passLastWord = /^(auth|t?otp|bearer|cookie)$/
const harmlessPass =
  /(by|com|sur|over|under|tres|high|low|band|hoch|tief|eng)pass\b|\b(by|high|low|band) pass\b/g
/** The last word of a name such as `password_expires` or `pin_load`, whose value is a description or a reading. */
const descriptiveWord =
  /^(id|name|holder|state|status|result|count|rate|attempts|retries|failures|failed|errors?|reason|message|description|event|type|method|mode|level|age|days|ttl|expiry|expire[sd]|expiration|changed|at|time|date|temperature|load|force|position|voltage|yield)$/
/** A state, a small number, a reading with its unit, or a hardware pin such as `D4` or `GPIO17`. A PIN has at least 3 digits. */
const harmlessValue =
  /^(true|false|yes|no|on|off|ok|fail|failed|high|low|(gpio|gp|io|[ad])?\d{1,2}|[-+]?\d{1,3}\.\d{1,2}|[-+]?\d{1,6}([.,]\d{1,3})?( ?[%°]\S?| \S{1,4}(?<!\d)))$/i
/** Groups of digits, or a single word with a digit. */
const pinValue = /^[\d\s*#-]+$|^(?=.*\d)\S+$/

/** Part of every name above. Most text has none of these, and needs no closer look. */
export const mayBeSecret =
  /pass|pw|psw|pin|secret|token|key|code|cred|auth|otp|bearer|cookie|psk|puk|jwt|senha|mdp|kennwor|geheim|zugang|contrase|wachtwoord|senord/i

/** `userPIN_code2` has the words user, pin and code. */
function wordsOf(name: string): string[] {
  const words = name.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|\p{Lo}+/gu) ?? []
  return words.join(' ').toLowerCase().replace(harmlessPass, '-').split(' ')
}

/** @param parent the secrecy of the enclosing object: every field of `credentials` is secret, unless it only describes them */
export function secrecyOf(name: string, parent: Secrecy = 'none'): Secrecy {
  const words = wordsOf(name)
  const last = words.at(-1) ?? ''
  if (descriptiveWord.test(last)) return 'none'
  // Irregular capitals, as in `PINcode`, split a name in the wrong place.
  const whole = words.join('')
  const has = (pattern: RegExp) => pattern.test(whole) || words.some((word) => pattern.test(word))
  if (parent === 'secret' || secretPart.test(whole) || has(secretWord)) return 'secret'
  if (has(passWord) || passLastWord.test(last)) return 'pass'
  if (has(pinWord)) return 'pin'
  // An object such as `auth` also has fields such as a door's name, so only a value that looks like a code counts.
  return parent === 'pass' && !/^(value|key|new|old)$/.test(last) ? 'pin' : parent
}

/** The keys that name a field in a list of pairs, such as `{"name": "password", "value": "…"}`. */
export const pairNameKeys = ['name', 'key', 'field']

/** The secrecy of a pair's `value`. A name with a space is a label or a sentence. */
export const secrecyOfPair = (name: string, parent: Secrecy): Secrecy =>
  secrecyOf(/\s/.test(name) ? 'value' : name, parent)

/** @param value the text of a string, number or boolean in a field of this secrecy */
export function isCredential(secrecy: Secrecy, value: string): boolean {
  if (secrecy === 'none' || /^(true|false|null|)$/.test(value)) return false
  if (secrecy === 'secret') return true
  return !harmlessValue.test(value) && (secrecy === 'pass' || pinValue.test(value))
}
