/** The release notes of one version, taken from CHANGELOG.md. */

/**
 * A release candidate, such as `0.3.0-rc.1`, has the notes of its release unless it has a section of its own.
 * @param {string} changelog
 * @param {string} version
 * @returns {string | null} Markdown with a title; null when the changelog has no entries for the version
 */
export function releaseNotes(changelog, version) {
  const sections = changelog.split(/^## /m).slice(1)
  const sectionOf = (wanted) => sections.find((text) => text.split(/\s/, 1)[0] === wanted)
  const section = sectionOf(version) ?? sectionOf(version.replace(/-.*/, ''))
  const body = section?.replace(/^.*/, '').trim()
  if (!body) return null
  // The notes are read without the repository, where relative links lead nowhere.
  const text = body.replaceAll(/^#(#+ )/gm, '$1').replaceAll(/\[([^\]]+)\]\([^)\s]+\)/g, '$1')
  return `# Holdfast ${version}\n\n${text}\n`
}
