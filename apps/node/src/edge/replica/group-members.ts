/** A group's members come to an edge node with its record, as a whole list of person numbers. */

/** At the core; the parameter is the group's ID. */
export const groupMembersSql =
  'SELECT p.no FROM group_member g JOIN person p ON p.id = g.personId WHERE g.groupId = ?'

/** At the edge node, whose database does not cascade deletions. */
export const clearGroupSql = 'DELETE FROM group_member WHERE groupId = ?'
/** The parameters are the group's ID and the list as JSON. */
export const fillGroupSql =
  'INSERT INTO group_member (groupId, personId) SELECT ?, id FROM person WHERE no IN (SELECT value FROM json_each(?))'
