/** What an update refuses on this machine, in the words of a command line. */
import { BundleError } from '../../machine/bundle/bundle-errors.ts'
import { noCertificateBecause } from '../../machine/bundle/bundle-file.ts'
import type { Release } from '../../machine/release.ts'
import { CommandError } from '../errors.ts'

/** @param installs what this machine installs; null: nothing, so root is not needed @throws CommandError */
export function mustBeRoot(installs: 'image' | 'deb' | null, userId: number | undefined): void {
  if (installs !== null && userId !== 0)
    throw new CommandError('Installing an update requires root. Run the command again with sudo.')
}

/** What to throw in place of what a check threw. */
export function checkRefusal(error: unknown, kind: Release['kind']): unknown {
  if (error instanceof BundleError && error.fault === 'no-release-root' && kind === 'program')
    return new BundleError(
      error.fault,
      'A source checkout has no vendor certificate and cannot install bundles. To verify and unpack a bundle with the vendor certificate: holdfast update unpack FILE --to FOLDER --release-root CERTIFICATE',
      { cause: error },
    )
  const { code, path } = (error ?? {}) as NodeJS.ErrnoException
  if (code === 'EACCES' && path !== undefined)
    return new CommandError(`This user has no permission to read ${path}. Run the command again with sudo.`, {
      cause: error,
    })
  return error
}

/** What to throw in place of what unpacking threw. @param given the file of `--release-root` */
export function unpackRefusal(error: unknown, given: string | undefined): unknown {
  if (!(error instanceof BundleError) || error.fault !== 'no-release-root') return error
  const message =
    given === undefined
      ? "This installation has no vendor certificate, so it cannot verify bundles. Specify the vendor's release-ca.pem with --release-root."
      : `--release-root ${given}: ${noCertificateBecause(error.cause)}. Specify the vendor certificate, release-ca.pem.`
  return new BundleError(error.fault, message, { cause: error })
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'its parent folder does not exist or cannot contain folders',
  ENOTDIR: 'part of its path is a file',
  EEXIST: 'a file with that name exists',
  EACCES: 'this user has no write permission',
  EPERM: 'this user has no write permission',
  EROFS: 'the file system is read-only',
  EISDIR: 'a folder with that name exists',
  ERR_FS_EISDIR: 'a folder with that name exists',
}

/** What to throw when a file or folder for the parts of a bundle could not be made. */
export function writeRefusal(error: unknown, path: string): unknown {
  const reason = reasons[(error as NodeJS.ErrnoException).code ?? '']
  if (reason === undefined) return error
  return new CommandError(`${path} cannot be created: ${reason}. Specify another folder with --to.`, {
    cause: error,
  })
}
