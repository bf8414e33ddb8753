/** Explains the errors of the library ssh2, whose own texts name neither the cause nor the setting. */
import type { SftpTarget } from '@holdfast/api/contract/backup-target'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import { networkProblems, PermissionError, TargetError } from './remote-folder.ts'

/** Status codes of SFTP version 3, which has none for a full disk. */
const statusCodes = { noSuchFile: 2, permissionDenied: 3, failure: 4 } as const

export type SshError = Error & { code?: string | number; level?: string }

export interface HostKey {
  /** Such as `ssh-ed25519`. */
  type: string
  fingerprint: string
}

export function hostKeyError({ host, hostKey }: SftpTarget, presented: readonly HostKey[]): TargetError {
  const keys = presented
    .map(({ type, fingerprint }): Text => `${fingerprint} (${type})`)
    .reduce((others, key) => msg`${others} or ${key}`)
  return new TargetError(
    msg`The host key of ${host} is ${keys}, but ${hostKey ?? ''} is pinned. If the server’s key was replaced, enter the new fingerprint as the host key.`,
  )
}

/** @param failureText the likely meaning of the generic failure status for the request */
export function explainSshError(error: SshError, target: SftpTarget, failureText?: Text): TargetError {
  if (error instanceof TargetError) return error
  const { host, user, folder } = target
  if (error.code === statusCodes.permissionDenied)
    return new PermissionError(
      folder === ''
        ? msg`The user ${user} lacks permission to read, write or delete files in the home folder.`
        : msg`The user ${user} lacks permission to read, write or delete files in the folder ${folder}.`,
    )
  if (error.code === statusCodes.noSuchFile)
    return new TargetError(
      folder === ''
        ? msg`${host} does not have the home folder. Create it first.`
        : msg`${host} does not have the folder ${folder}. Create it first.`,
    )
  if (error.code === statusCodes.failure && failureText !== undefined) return new TargetError(failureText)
  return new TargetError(sessionProblem(error, target), { cause: error })
}

function sessionProblem(
  { code, level, message }: SshError,
  { host, port, user, auth }: SftpTarget,
): NodeText {
  if (level === 'client-authentication')
    return auth === 'key'
      ? msg`${host} rejected the SSH key. Add the public key to the authorized keys of ${user}.`
      : msg`${host} rejected the user name or password.`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return networkProblems.unknownHost(host)
  if (code === 'ECONNREFUSED') return networkProblems.refused(host, port)
  if (level === 'client-timeout' || level === 'client-socket') return networkProblems.unreachable(host, port)
  if (/no matching/i.test(message))
    return msg`${host} offers only SSH algorithms that Holdfast does not accept. Update the server, or enable current algorithms on it.`
  if (/before handshake|identification|greeting|header line/i.test(message))
    return msg`${host} does not answer as an SSH server on port ${port}. Check the port.`
  if (/packet length|packet type|version packet/i.test(message))
    return msg`The login of ${user} on ${host} prints text, such as a greeting, which breaks SFTP. Remove the output from the user’s shell startup files, check that the account has a login shell, or set "Subsystem sftp internal-sftp" in sshd_config.`
  if (/subsystem|SFTP session|channel open/i.test(message))
    return msg`${host} does not offer SFTP to ${user}. Enable SFTP on the server, or change the user name.`
  return msg`${host} did not complete an SFTP request. Check the folder, the permissions of ${user} and the server’s log.`
}
