/** What is wrong with a new password, for the node that refuses it and for the hint below the field alike. */
import { limits } from './limits.ts'

/** Fewer different characters than this are a pattern, however long the password is. */
const minDistinctCharacters = 5
/** A sequence on the keyboard or in the alphabet that makes up at least so much of a password makes it guessable. */
const sequences = [
  'abcdefghijklmnopqrstuvwxyz',
  '01234567890',
  'qwertyuiop',
  'asdfghjkl',
  'zxcvbnm',
  'qwertzuiop',
  'azertyuiop',
  '1q2w3e4r5t6y7u8i9o0p',
  'qazwsxedcrfvtgbyhnujmikolp',
]

/**
 * Words that people build passwords of, and those of the product itself. A password that is one of them with digits and
 * signs around it is refused, so the list holds stems only. The node has a list of whole leaked passwords besides.
 */
const commonStems = new Set(
  `password passwort passw0rd motdepasse contrasena senha parola wachtwoord secret geheim access admin administrator root
  toor user guest test tester testing demo login logon welcome willkommen bienvenue hello letmein changeme changeit
  default temp temporary system server service manager operator owner security auditor helpdesk installer facility
  holdfast message messages messaging hospital clinic prison school factory plant office company business iloveyou
  loveyou lovely princess sunshine superman batman spiderman starwars pokemon dragon monkey master shadow football
  baseball basketball soccer hockey michael jennifer jessica ashley charlie thomas daniel jordan freedom whatever
  trustno1 computer internet samsung google facebook linkedin summer winter spring autumn sommer herbst january february
  april monday friday december november october september august qwerty qwertyuiop azerty asdfgh asdfghjkl zxcvbn
  zxcvbnm abc abcd abcdef abcabc onetwothree blink killer ninja mustang harley ferrari flower cookie cheese chocolate
  purple orange yellow silver golden diamond thunder tigger pepper ginger hunter ranger buster soldier hammer`.split(
    /\s+/,
  ),
)

export interface PasswordRules {
  /** In characters (code points). */
  minLength: number
  /** Login name, display name, facility: texts that the password must not be. */
  notEqualTo: readonly string[]
}

/**
 * Why a password is too short or guessed first, and what to do instead; null when it is neither. Nothing is demanded of its
 * kinds of characters (NIST SP 800-63B, section 5.1.1.2).
 */
export function passwordFault(password: string, rules: PasswordRules): string | null {
  const text = password.normalize('NFKC')
  const characters = [...text].length
  if (characters < rules.minLength)
    return `The password has ${characters} characters; the minimum is ${rules.minLength}.`
  if (text.length > limits.passwordLength)
    return `The password is too long; the maximum is ${limits.passwordLength} characters.`
  const lower = text.toLowerCase()
  if (rules.notEqualTo.some((name) => sameStem(lower, name)))
    return 'The password is your name or the facility name: choose another, such as 4 random words.'
  if (commonStems.has(passwordStem(lower)) || commonStems.has(unleet(passwordStem(lower))))
    return 'This password is too common: choose another, such as 4 random words.'
  if (new Set(lower).size < minDistinctCharacters || isSequence(lower))
    return 'The password is a simple pattern: choose another, such as 4 random words.'
  return null
}

/** The password without the digits and signs at its ends. */
export function passwordStem(text: string): string {
  return text.replace(/^[^\p{L}]+|[^\p{L}]+$/gu, '')
}

const leet: Record<string, string> = {
  0: 'o',
  1: 'i',
  3: 'e',
  4: 'a',
  5: 's',
  7: 't',
  '@': 'a',
  $: 's',
  '!': 'i',
}
function unleet(text: string): string {
  return [...text].map((character) => leet[character] ?? character).join('')
}

function sameStem(password: string, name: string): boolean {
  const plain = name.normalize('NFKC').toLowerCase()
  if (plain === '') return false
  const squeeze = (text: string) => text.replace(/[\s._-]/g, '')
  return [password, passwordStem(password)].some((text) => squeeze(text) === squeeze(plain))
}

/** Whether the password is one run along a sequence, forwards or backwards, perhaps twice. */
function isSequence(text: string): boolean {
  return sequences.some((sequence) => {
    const endless = sequence.repeat(Math.ceil(text.length / sequence.length) + 1)
    return endless.includes(text) || endless.includes([...text].reverse().join(''))
  })
}
