/** Versions for update tests, derived from the product's version so that a release changes no test. */
import manifest from '../../package.json' with { type: 'json' }

const [major = 0, minor = 0, patch = 0] = manifest.version.split('.').map((part) => Number.parseInt(part, 10))
const minorRelease = (ahead: number) => `${major}.${minor + ahead}.0`

/** In ascending order. The examples are for a product version of 1.4.0. */
export const releases = {
  /** Precedes the first release. */
  older: '0.0.9',
  current: manifest.version,
  /** 1.4.1: a downgrade once `next` is installed. */
  between: `${major}.${minor}.${patch + 1}`,
  /** 1.5.0 */
  next: minorRelease(1),
  /** 1.5.1 */
  nextPatch: `${major}.${minor + 1}.1`,
  /** 1.6.0 */
  second: minorRelease(2),
  /** 1.7.0 */
  third: minorRelease(3),
  /** 1.8.0 */
  fourth: minorRelease(4),
  /** 2.0.0 */
  nextMajor: `${major + 1}.0.0`,
  /** 3.0.0 */
  secondMajor: `${major + 2}.0.0`,
} as const

/** Template tag for a regular expression that matches the inserted versions literally. */
export function pattern(source: TemplateStringsArray, ...versions: string[]): RegExp {
  return new RegExp(String.raw(source, ...versions.map(RegExp.escape)))
}
